package io.varve.faults.powercut;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a {@link PowerCutRun}.
 *
 * @param server the command that starts the service, without settings
 * @param nodes 1 for a single store, more for a cluster
 * @param control a deliberate defect that must make the run fail, or null
 * @param timeLimit no round begins after this time, even if there were fewer cuts
 */
public record PowerCutPlan(
    List<String> server,
    int nodes,
    FileSystem fileSystem,
    Level durability,
    @Nullable Control control,
    int cuts,
    Duration timeLimit,
    long seed) {
  /** The file system of the disks. */
  public enum FileSystem {
    EXT4,
    XFS,
    BTRFS
  }

  /** A durability level of the server. */
  public enum Level {
    COMMIT("--varve.wal.sync=commit"),
    INTERVAL("--varve.wal.sync=interval"),
    OFF("--varve.wal.enabled=false");

    private final String setting;

    Level(String setting) {
      this.setting = setting;
    }
  }

  /** A defect that shows whether a run can find a loss. */
  public enum Control {
    /** The server syncs at an interval, whatever level the run checks. */
    LATE_SYNC,
    /** The disks confirm flushes without making anything safe. */
    IGNORED_FLUSHES
  }

  /** Returns settings with which a second of load flushes, prunes and begins new log segments. */
  List<String> settings() {
    return List.of(
        (control == Control.LATE_SYNC ? Level.INTERVAL : durability).setting,
        "--varve.flush.interval=700ms",
        "--varve.flush.min-bytes=0B",
        "--varve.flush.max-bytes=2MB",
        "--varve.prune.interval=900ms",
        "--varve.prune.keep-age=1s",
        "--varve.prune.keep-versions=1",
        "--varve.log.segment-bytes=256KB",
        "--varve.log.keep-age=1s",
        "--override.RocksDbSettings.sstTargetBytes=1MB",
        "--override.MvccSettings.revisionBlock=256");
  }
}
