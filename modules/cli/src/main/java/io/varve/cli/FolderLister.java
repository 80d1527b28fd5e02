package io.varve.cli;

import io.varve.client.EntryReader;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys and folders directly below a folder, in order. A folder is the part of a key up to
 * and including a slash. Skipping a subfolder takes one request, however many keys the subfolder
 * contains.
 */
final class FolderLister {
  private static final int PAGE = 100;
  private static final byte SLASH = '/';

  private final EntryReader reader;
  private final int depth;
  private @Nullable VarveKey end;
  private @Nullable VarveKey start;
  private boolean isExhausted = true;

  /**
   * Creates a lister for the keys and folders that begin with {@code prefix} and are in the same
   * folder as the last segment of the prefix. An empty prefix selects the top level.
   */
  FolderLister(EntryReader reader, byte[] prefix) {
    this.reader = reader;
    this.depth = prefix.length;
    this.start = depth == 0 ? null : VarveKey.of(prefix);
    this.end = start == null ? null : VarveScan.prefix(start).upperBound();
  }

  /** Returns the prefix of a folder, which ends with a slash unless it is empty. */
  static byte[] withSlash(byte[] folder) {
    if (folder.length == 0 || folder[folder.length - 1] == SLASH) {
      return folder;
    }
    byte[] path = Arrays.copyOf(folder, folder.length + 1);
    path[folder.length] = SLASH;
    return path;
  }

  /** Reads the keys and folders lazily. */
  Stream<VarveKey> read(Function<VarveScan, List<VarveScan>> readable) {
    Iterator<VarveScan> parts = readable.apply(VarveScan.range(start, end)).iterator();
    return Stream.generate(() -> nextPage(parts))
        .takeWhile(page -> !page.isEmpty())
        .flatMap(Set::stream);
  }

  /**
   * Goes on to the next readable part when a part has ended. A folder that has several parts is
   * listed once.
   */
  private Set<VarveKey> nextPage(Iterator<VarveScan> parts) {
    Set<VarveKey> rows = nextPage();
    while (rows.isEmpty() && parts.hasNext()) {
      VarveScan rest = parts.next().intersection(VarveScan.range(start, null)).orElse(null);
      if (rest != null) {
        start = rest.start();
        end = rest.end();
        isExhausted = false;
      }
      rows = nextPage();
    }
    return rows;
  }

  /** Reads the next page. After the last page, the result is empty. */
  private Set<VarveKey> nextPage() {
    Set<VarveKey> rows = new LinkedHashSet<>();
    if (isExhausted) {
      return rows;
    }
    List<VarveKey> page =
        reader.keys(VarveScan.range(start, end).pageSize(PAGE)).limit(PAGE).toList();
    for (VarveKey key : page) {
      byte[] bytes = key.bytes();
      int length = folderLength(bytes);
      VarveKey row = length == 0 ? key : VarveKey.of(Arrays.copyOf(bytes, length));
      rows.add(row);
      start =
          length == 0
              ? VarveKey.of(Arrays.copyOf(bytes, bytes.length + 1))
              : VarveScan.prefix(row).upperBound();
    }
    isExhausted = page.size() < PAGE || (start != null && end != null && start.compareTo(end) >= 0);
    return rows;
  }

  /**
   * Returns the length of the name of the subfolder that contains a key, or 0 if the key is
   * directly in the listed folder.
   */
  private int folderLength(byte[] key) {
    for (int i = depth; i < key.length; i++) {
      if (key[i] == SLASH) {
        return i + 1;
      }
    }
    return 0;
  }
}
