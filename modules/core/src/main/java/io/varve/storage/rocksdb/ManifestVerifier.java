package io.varve.storage.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Checks RocksDB's MANIFEST, and the file CURRENT that names it, before a start. Thread-safe. */
final class ManifestVerifier {
  /*
   * RocksDB takes a record that it cannot read for the end of the MANIFEST, and deletes the SST
   * files that only later records name. A valid record after an invalid one shows such damage.
   *
   * A MANIFEST that was cut short looks valid. If the MANIFEST has lost an ingestion, the commit
   * log replays that data or reveals the loss. If the MANIFEST has lost the flush of one of
   * RocksDB's memtables, nothing else would reveal the loss, because the write-ahead log of that
   * memtable is deleted. So the file SYNCED has a lower bound of its length, which is raised after
   * a write-ahead log was deleted:
   *
   *   name of the MANIFEST | space | bytes | space | CRC-32C of the two, in decimal | line feed
   *
   * That file is not synced, and is ignored if it is damaged: a lower bound may be missing.
   */

  private static final String CURRENT = "CURRENT";
  private static final String SYNCED = "SYNCED";
  private static final String NAME = "MANIFEST-[0-9]{6,19}";
  private static final Pattern SYNCED_LINE = Pattern.compile("(" + NAME + ") ([0-9]{1,10}) .*\n");

  private final Path directory;

  /**
   * The MANIFEST and the oldest write-ahead log at the time when the length was last recorded.
   * Initially there are none.
   */
  private volatile List<Path> noted = List.of();

  ManifestVerifier(Path directory) {
    this.directory = directory;
  }

  /** Throws {@code STORAGE_CORRUPTED} unless all that was synced to the MANIFEST can be read. */
  void requireIntact() throws IOException {
    String name = currentName();
    if (name == null || !Files.exists(directory.resolve(name))) {
      throw notFound(name);
    }
    WalVerifier.Content content = WalVerifier.read(directory.resolve(name));
    long valid = content.validBytes();
    if (content.isDamaged() || valid < syncedBytes(name)) {
      throw StoreErrors.corrupted(
          "File %s is damaged or cut short at byte %s.".formatted(name, valid), null);
    }
  }

  /** Whether all records of the MANIFEST are valid, including its last one. */
  boolean isWhole() throws IOException {
    String name = currentName();
    return name != null && WalVerifier.read(directory.resolve(name)).isWhole();
  }

  /** The name in the file CURRENT; null if that is missing or damaged. */
  private @Nullable String currentName() throws IOException {
    String line = read(CURRENT);
    return line.matches(NAME + "\n") ? line.strip() : null;
  }

  private String read(String file) throws IOException {
    try {
      return Files.readString(directory.resolve(file), ISO_8859_1);
    } catch (NoSuchFileException _) {
      return "";
    }
  }

  /**
   * Returns the error for a MANIFEST that cannot be found. The error suggests an existing MANIFEST
   * only if there is exactly one, because a second MANIFEST is the result of a crash and is
   * incomplete.
   */
  private StoreException notFound(@Nullable String named) throws IOException {
    List<String> present =
        RocksDbDirectory.list(directory).stream().filter(name -> name.matches(NAME)).toList();
    String damage =
        named == null
            ? "File CURRENT is damaged or missing."
            : "File CURRENT is damaged: it names " + named + ", which does not exist.";
    if (present.size() == 1) {
      return StoreErrors.corruptedWithAlternative(
          damage, "replace it with the one line " + present.getFirst());
    }
    return StoreErrors.corrupted(named == null ? damage : "File " + named + " is missing.", null);
  }

  private long syncedBytes(String name) throws IOException {
    String text = read(SYNCED);
    Matcher fields = SYNCED_LINE.matcher(text);
    long bytes = fields.matches() ? Long.parseLong(fields.group(2)) : 0;
    return text.equals(line(name, bytes)) ? bytes : 0;
  }

  private static String line(String name, long bytes) {
    String fields = name + " " + bytes;
    CRC32C crc = new CRC32C();
    crc.update(fields.getBytes(ISO_8859_1));
    return fields + " " + crc.getValue() + "\n";
  }

  /**
   * Notes the length of the MANIFEST, if it was replaced or a write-ahead log was deleted since the
   * last time.
   */
  void noteLength() {
    List<Path> known = noted;
    if (known.isEmpty() || !known.stream().allMatch(Files::exists)) {
      try {
        writeLength();
      } catch (IOException _) {
        // The old bound still holds, and the next call tries again.
      }
    }
  }

  private synchronized void writeLength() throws IOException {
    List<Path> logs = WalVerifier.files(directory);
    String name = currentName();
    if (name == null || logs.isEmpty()) {
      return;
    }
    Path manifest = directory.resolve(name);
    long valid = WalVerifier.read(manifest).validBytes();
    DurableFiles.sync(manifest); // RocksDB may be between a write and its sync
    Files.writeString(directory.resolve(SYNCED), line(name, valid), ISO_8859_1);
    noted = List.of(manifest, logs.getFirst());
  }
}
