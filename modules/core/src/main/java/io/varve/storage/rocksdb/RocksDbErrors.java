package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB errors into errors of the store. */
final class RocksDbErrors {
  /** The names of files in RocksDB messages, without the directory. */
  private static final Pattern FILE =
      Pattern.compile("\\b(?:\\d{6,}\\.(?:sst|log)|(?:MANIFEST|OPTIONS)-\\d+|CURRENT)\\b");

  private RocksDbErrors() {}

  /** Returns the error of a call that failed to {@code operation}. */
  static StoreException translate(String operation, RocksDBException e) {
    return switch (code(e)) {
      case Corruption -> damaged(e);
      case IOError -> StoreErrors.io(operation, text(e), e);
      // A compaction that close() has canceled ends as incomplete.
      case ShutdownInProgress, Incomplete ->
          StoreErrors.unavailable(
              "The store is closing, so its attempt to " + operation + " was canceled.");
      default -> StoreErrors.internal(operation, e);
    };
  }

  /** Returns the error of an attempt to open {@code directory}. */
  static StoreException opening(Path directory, RocksDBException e) {
    String text = text(e);
    if (code(e) == Status.Code.IOError) {
      if (text.contains("/LOCK: ")) {
        return StoreErrors.storeLocked(directory.toString(), e);
      }
      if (text.contains("Permission denied") || text.contains("Read-only file system")) {
        return StoreErrors.notWritable(directory.toString(), e);
      }
      if (text.contains("No such file or directory") && FILE.matcher(text).find()) {
        return damaged(e);
      }
    }
    return translate("open", e);
  }

  /**
   * Returns the error of an attempt to verify an SST file. RocksDB can report damage with any error
   * code.
   */
  static StoreException reading(Path file, RocksDBException e) {
    return code(e) == Status.Code.IOError
        ? StoreErrors.io("read file " + file.getFileName(), text(e), e)
        : damaged("File " + file.getFileName() + ": " + text(e), e);
  }

  static Status.Code code(RocksDBException e) {
    @Nullable Status status = e.getStatus();
    return status == null ? Status.Code.Undefined : status.getCode();
  }

  private static StoreException damaged(RocksDBException e) {
    String text = text(e);
    // If RocksDB names several files, the first is the damaged one; the others only refer to it.
    Matcher file = FILE.matcher(text);
    return damaged(file.find() ? "File " + file.group() + ": " + text : text, e);
  }

  private static StoreException damaged(String where, RocksDBException e) {
    return StoreErrors.corrupted(where.endsWith(".") ? where : where + ".", e);
  }

  private static String text(RocksDBException e) {
    String message = e.getMessage();
    return message == null ? code(e).toString() : message;
  }
}
