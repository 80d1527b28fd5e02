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
 * Settings of the commit log: its directory, and how many of its records are retained after they
 * have been flushed and pruned. The log is trimmed when it exceeds either the age limit or the size
 * limit.
 *
 * @param dir directory of the commit log. The default is "log" in varve.data-dir
 * @param segmentBytes size of one file of the commit log. The default is 64MB, or less on a small
 *     disk
 * @param keepAge how long records stay in the commit log although their data has been flushed
 * @param keepBytes size of the commit log above which its oldest flushed records are removed. The
 *     default is 1GB, or less on a small disk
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

  /** Returns the options of the commit log. The parameters are as in {@link #toSettings}. */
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
