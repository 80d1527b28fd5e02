package io.varve.mvcc.recovery;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code SYNCED}: store id and last synced revision, one per line, in ASCII. The id is
 * combined with a hash of the revision by exclusive or, so that a changed digit is detected. A file
 * with the plain id is valid too.
 *
 * <p>The file is written about once a second, outside the path of commits. Its revision is a lower
 * bound on the revision that the next start must find. A log that lost synced records at its end
 * may look valid; this file shows the loss. Thread-safe.
 */
public final class SyncedRevisionFile {
  private static final String NAME = "SYNCED";
  private static final Pattern CONTENT = Pattern.compile("([0-9a-f]{16})\n([0-9]{1,16})\n");

  private final Path directory;
  private final Path file;
  private final StoreId storeId;

  /** The revision that this object last wrote to the file, or -1 if it has not written the file. */
  private long written = -1;

  public SyncedRevisionFile(Path directory, StoreId storeId) {
    this.directory = directory;
    this.file = directory.resolve(NAME);
    this.storeId = storeId;
  }

  private record Content(long idBits, long revision) {
    /** The ids of the stores that may have written this. */
    List<StoreId> storeIds() {
      return List.of(StoreId.of(idBits ^ hash(revision)), StoreId.of(idBits));
    }
  }

  /**
   * Returns the revision in the file, or 0 if there is no file. A file that is damaged or belongs
   * to another store counts as missing, and is reported to {@code warning}.
   */
  public long read(Consumer<String> warning) {
    Content content = content(directory);
    if (content != null && content.storeIds().contains(storeId)) {
      return content.revision();
    }
    if (Files.exists(file)) {
      warning.accept(
          "File "
              + file
              + " is damaged or belongs to another store, and will be rewritten. This start cannot"
              + " tell whether commits are missing at the very end of the log. Check the disk.");
    }
    return 0;
  }

  /** The revision in the file, whichever store wrote it; 0 if there is no file that can be read. */
  static long readOfAnyStore(Path directory) {
    Content content = content(directory);
    return content == null ? 0 : content.revision();
  }

  /** The ids of the stores that may have written the file; none if it cannot be read. */
  static List<StoreId> storeIds(Path directory) {
    Content content = content(directory);
    return content == null ? List.of() : content.storeIds();
  }

  private static @Nullable Content content(Path directory) {
    try {
      Matcher lines =
          CONTENT.matcher(Files.readString(directory.resolve(NAME), StandardCharsets.US_ASCII));
      long revision = lines.matches() ? Long.parseLong(lines.group(2)) : -1;
      return revision < 0 || revision > Revision.MAX_VALUE
          ? null
          : new Content(HexFormat.fromHexDigitsToLong(lines.group(1)), revision);
    } catch (IOException _) {
      return null;
    }
  }

  /** The multiplier is odd, so no two revisions have the same hash. */
  private static long hash(long revision) {
    return revision * 0x9E3779B97F4A7C15L;
  }

  /**
   * Writes {@code revision}, unless this object has already written the same or a higher revision.
   */
  public synchronized void raiseTo(long revision) {
    if (revision > written) {
      write(revision);
      written = revision;
    }
  }

  private void write(long revision) {
    StoreId combined = StoreId.of(storeId.bits() ^ hash(revision));
    byte[] content = (combined.text() + "\n" + revision + "\n").getBytes(StandardCharsets.US_ASCII);
    try {
      DurableFiles.replace(file, content);
    } catch (IOException e) {
      throw StoreErrors.io("write " + file, String.valueOf(e.getMessage()), e);
    }
  }
}
