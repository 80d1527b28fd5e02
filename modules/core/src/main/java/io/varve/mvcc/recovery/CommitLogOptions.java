package io.varve.mvcc.recovery;

import io.varve.log.BackupPin;
import io.varve.log.LogReplication;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.file.LogDirectory;
import io.varve.log.segment.LogSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The location, file size and replication of a store's log.
 *
 * @param directory where the directory of the log is
 * @param segmentBytes the size that its files grow to
 * @param replication replicates its records to other stores; null if the store is standalone
 * @param backup keeps the log for a continuous backup; null if there is none
 */
public record CommitLogOptions(
    LogDirectory directory,
    long segmentBytes,
    @Nullable LogReplication replication,
    @Nullable BackupPin backup) {
  /** The log of a standalone store. */
  public CommitLogOptions(LogDirectory directory, long segmentBytes) {
    this(directory, segmentBytes, null, null);
  }

  /**
   * Returns these options with the replication of a cluster, or without replication if the argument
   * is null.
   */
  public CommitLogOptions with(@Nullable LogReplication cluster) {
    return new CommitLogOptions(directory, segmentBytes, cluster, backup);
  }

  /** The log of a store that is backed up continuously. */
  public CommitLogOptions with(BackupPin pin) {
    return new CommitLogOptions(directory, segmentBytes, replication, pin);
  }

  /** A log in {@code directory} of the file system, in files of the usual size. */
  public static CommitLogOptions in(Path directory) {
    return new CommitLogOptions(new DiskLogDirectory(directory), LogSettings.DEFAULT_SEGMENT_BYTES);
  }
}
