package io.varve.migration;

import io.varve.log.file.DiskLogDirectory;
import io.varve.model.StoreErrors;
import io.varve.mvcc.recovery.CommitLogOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The place for the commit log of a view, outside the data directory. */
record TemporaryLog(Path directory) {
  private static final Logger log = LoggerFactory.getLogger(TemporaryLog.class);
  private static final long SEGMENT_BYTES = 1 << 20;

  static TemporaryLog create() {
    try {
      return new TemporaryLog(Files.createTempDirectory("varve-log-"));
    } catch (IOException e) {
      throw StoreErrors.io("create a temporary directory", e.toString(), e);
    }
  }

  CommitLogOptions options() {
    return new CommitLogOptions(new DiskLogDirectory(directory), SEGMENT_BYTES);
  }

  void delete() {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      log.warn("Cannot delete {}, which has a copy of commits. Delete it yourself.", directory, e);
    }
  }
}
