package io.varve.cli;

import io.varve.client.EntryReader;
import io.varve.client.Scan;
import io.varve.client.VarveKey;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys and folders directly below a folder, in order. A folder is the part of a key up to
 * and including a slash. A folder with many keys is skipped with one request.
 */
final class FolderLister {
  private static final int PAGE = 100;
  private static final byte SLASH = '/';

  private final EntryReader reader;
  private final int depth;
  private final @Nullable VarveKey end;
  private @Nullable VarveKey start;
  private boolean isExhausted;

  /**
   * Lists the level below a folder, given with or without its slash. An empty folder is the top
   * level.
   */
  FolderLister(EntryReader reader, byte[] folder) {
    boolean isComplete = folder.length == 0 || folder[folder.length - 1] == SLASH;
    byte[] path = isComplete ? folder : Arrays.copyOf(folder, folder.length + 1);
    this.reader = reader;
    this.depth = path.length;
    if (depth > 0) {
      path[depth - 1] = SLASH;
    }
    this.start = depth == 0 ? null : VarveKey.of(path);
    this.end = depth == 0 ? null : prefixEnd(path);
  }

  private FolderLister(EntryReader reader, VarveKey prefix, int depth) {
    this.reader = reader;
    this.depth = depth;
    this.start = prefix;
    this.end = Scan.prefix(prefix).upperBound();
  }

  /**
   * Lists the keys and folders that begin with {@code prefix}, on the level of its last segment.
   */
  static FolderLister startingWith(EntryReader reader, byte[] prefix) {
    return prefix.length == 0
        ? new FolderLister(reader, prefix)
        : new FolderLister(reader, VarveKey.of(prefix), prefix.length);
  }

  /** Reads the keys and folders lazily. */
  Stream<VarveKey> read() {
    return Stream.generate(this::nextPage).takeWhile(page -> !page.isEmpty()).flatMap(Set::stream);
  }

  /** Reads the next page; an empty one after the last. */
  private Set<VarveKey> nextPage() {
    Set<VarveKey> rows = new LinkedHashSet<>();
    if (isExhausted) {
      return rows;
    }
    List<VarveKey> page = reader.keys(Scan.range(start, end).pageSize(PAGE)).limit(PAGE).toList();
    for (VarveKey key : page) {
      byte[] bytes = key.bytes();
      int length = folderLength(bytes);
      VarveKey row = length == 0 ? key : VarveKey.of(Arrays.copyOf(bytes, length));
      rows.add(row);
      start =
          length == 0
              ? VarveKey.of(Arrays.copyOf(bytes, bytes.length + 1))
              : prefixEnd(row.bytes());
    }
    isExhausted = page.size() < PAGE;
    return rows;
  }

  /** The length of the folder of this level that a key is in; 0 if it is in none. */
  private int folderLength(byte[] key) {
    for (int i = depth; i < key.length; i++) {
      if (key[i] == SLASH) {
        return i + 1;
      }
    }
    return 0;
  }

  /** The first possible key after all keys of a folder. */
  private static VarveKey prefixEnd(byte[] folder) {
    byte[] next = folder.clone();
    next[next.length - 1]++;
    return VarveKey.of(next);
  }
}
