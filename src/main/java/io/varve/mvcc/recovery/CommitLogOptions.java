package io.varve.mvcc.recovery;

import io.varve.log.LogReplication;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.file.LogDirectory;
import io.varve.log.segment.LogSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where a store keeps its log, and in files of which size.
 *
 * @param directory where the directory of the log is
 * @param segmentBytes the size that its files grow to
 * @param replication replicates its records to other stores; null if the store is standalone
 */
public record CommitLogOptions(
    LogDirectory directory, long segmentBytes, @Nullable LogReplication replication) {
  /** The log of a standalone store. */
  public CommitLogOptions(LogDirectory directory, long segmentBytes) {
    this(directory, segmentBytes, null);
  }

  /** The log of a store in a cluster, or of a standalone one for null. */
  public CommitLogOptions with(@Nullable LogReplication cluster) {
    return new CommitLogOptions(directory, segmentBytes, cluster);
  }

  /** A log in {@code directory} of the file system, in files of the usual size. */
  public static CommitLogOptions in(Path directory) {
    return new CommitLogOptions(new DiskLogDirectory(directory), LogSettings.DEFAULT_SEGMENT_BYTES);
  }
}
