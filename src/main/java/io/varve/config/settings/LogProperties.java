package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.log.LogRetention;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.segment.LogSizes;
import io.varve.mvcc.recovery.CommitLogOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * The commit log: where its files are, and how much of it is retained once it is flushed and
 * pruned. It is trimmed when either bound is exceeded.
 *
 * @param dir directory of the commit log; "log" in varve.data-dir by default
 * @param segmentBytes size of a log segment; by default 64MB, less on small disks
 * @param keepAge how long flushed records stay in the log
 * @param keepBytes size above which the log is trimmed; by default 1GB, less on small disks
 */
@ConfigurationProperties("varve.log")
public record LogProperties(
    @Nullable Path dir,
    @Nullable DataSize segmentBytes,
    @DefaultValue("1h") Duration keepAge,
    @Nullable DataSize keepBytes) {

  public LogProperties {
    var check = new ValueCheck("varve.log");
    check.atLeast("segment-bytes", segmentBytes, "64KB");
    check.atLeast("keep-age", keepAge, "0s");
    check.atLeast("keep-bytes", keepBytes, "1B");
  }

  /**
   * Returns how much of the log is retained.
   *
   * @param diskBytes the size of the log's disk
   * @param maxStoreBytes the size that the store may reach; 0 for no limit
   */
  public LogRetention toSettings(long diskBytes, long maxStoreBytes) {
    return new LogRetention(
        keepAge,
        keepBytes == null
            ? new LogSizes(diskBytes, maxStoreBytes).keepBytes()
            : keepBytes.toBytes());
  }

  /** Returns the directory of the log, for a store in {@code dataDir}. */
  public Path directory(Path dataDir) {
    return dir == null ? dataDir.resolve("log") : dir;
  }

  /** Returns where the store keeps its log. The sizes are those of {@link #toSettings}. */
  public CommitLogOptions toLogs(Path dataDir, long diskBytes, long maxStoreBytes) {
    return new CommitLogOptions(
        new DiskLogDirectory(directory(dataDir)),
        segmentBytes == null
            ? new LogSizes(diskBytes, maxStoreBytes).segmentBytes()
            : checked(segmentBytes).toBytes());
  }

  private static DataSize checked(DataSize segmentBytes) {
    if (segmentBytes.toBytes() > Integer.MAX_VALUE) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.log.segment-bytes", segmentBytes, "It must be below 2GB.");
    }
    return segmentBytes;
  }
}
