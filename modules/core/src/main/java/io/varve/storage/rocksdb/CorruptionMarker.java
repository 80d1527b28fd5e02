package io.varve.storage.rocksdb;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code DAMAGED}, which names a damaged SST file. The marker tells the engine about the
 * damage at its next opening, before the engine accepts a write or begins a compaction that would
 * fail. Thread-safe.
 */
record CorruptionMarker(Path directory) {

  private static final Logger log = LoggerFactory.getLogger(CorruptionMarker.class);

  private static final Pattern SST_FILE = Pattern.compile("\\b\\d{6,}\\.sst\\b");

  private Path file() {
    return directory.resolve("DAMAGED");
  }

  /** Records the SST file that {@code damage} names, if any. A failure is only logged. */
  void write(StoreException damage) {
    Matcher name = SST_FILE.matcher(damage.detail());
    try {
      if (name.find()) {
        Files.writeString(file(), name.group() + "\n");
      }
    } catch (IOException e) {
      log.warn(
          "Cannot write {}; after a restart, the corrupt SST file is unknown until it is read"
              + " again. Check the disk.",
          file(),
          e);
    }
  }

  /** Verifies the SST file that is recorded, and returns its damage. Null if there is none. */
  @Nullable StoreException recheck() {
    try {
      Matcher name = SST_FILE.matcher(Files.readString(file(), StandardCharsets.ISO_8859_1));
      if (name.find()) {
        Path sst = directory.resolve(name.group());
        RocksDbChecksums.verifySst(sst, Files.size(sst));
      }
      Files.delete(file());
    } catch (StoreException e) {
      return e.code() == ErrorCode.STORAGE_CORRUPTED ? e : null;
    } catch (IOException _) {
      // There is no marker, or its file is gone: RocksDB refuses to open if it needs that file.
    }
    return null;
  }
}
