package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.jobs.CheckpointStats;
import io.varve.jobs.JobTotals;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.gc.PruneResult;
import org.jspecify.annotations.Nullable;

/** The JSON responses with the results and totals of maintenance jobs. */
final class JobJson {
  private JobJson() {}

  @Schema(name = "StartedJob", description = "A job that continues after the response.")
  record Started(@Schema(description = "The state of the job.", example = "RUNNING") String state) {
    static final Started RUNNING = new Started("RUNNING");
  }

  @Schema(
      name = "FlushStats",
      description = "The result of one flush, or the totals since the start.")
  record Flush(
      @Schema(description = "The number of successful flushes.", example = "12") long runs,
      @Schema(description = "The number of failed flushes.", example = "0") long failures,
      @Schema(description = "The number of commits written.", example = "5000") long commits,
      @Schema(
              description = "The number of keys written, summed over all flushes.",
              example = "4200")
          long keys,
      @Schema(description = "The number of versions written.", example = "4800") long versions,
      @Schema(
              description =
                  "The number of versions that were not written because they were already"
                      + " obsolete.",
              example = "200")
          long collapsedVersions,
      @Schema(
              description = "The size of the keys and values written, in bytes.",
              example = "1048576")
          long bytes,
      @Schema(description = "The newest revision in the SST files.", example = "913")
          long lastRevision,
      @Schema(description = "The duration of the last flush, in milliseconds.", example = "38")
          long lastDurationMs,
      @Schema(
              description = "Why the last flush failed; omitted if it succeeded.",
              example = "The store failed to flush: no space")
          @Nullable String lastError) {
    static Flush of(JobTotals<FlushResult> stats) {
      FlushResult work = stats.work();
      return new Flush(
          stats.runs(),
          stats.failures(),
          work.commits(),
          work.keys(),
          work.versions(),
          work.collapsed(),
          work.bytes(),
          work.flushed().value(),
          work.took().toMillis(),
          stats.lastError());
    }
  }

  @Schema(
      name = "PruneStats",
      description = "The result of one prune, or the totals since the start.")
  record Prune(
      @Schema(
              description = "Whether the versions were only counted, not removed.",
              example = "false")
          boolean dryRun,
      @Schema(description = "The number of successful prunes.", example = "3") long runs,
      @Schema(description = "The number of failed prunes.", example = "0") long failures,
      @Schema(description = "The number of keys examined.", example = "4200") long keys,
      @Schema(description = "The number of versions removed.", example = "900") long versions,
      @Schema(description = "The size of the removed keys and values, in bytes.", example = "65536")
          long bytes,
      @Schema(description = "The oldest revision at which every read is exact.", example = "400")
          long prunedToRevision,
      @Schema(description = "The newest revision that prune has processed.", example = "913")
          long lastRevision,
      @Schema(
              description =
                  "The log contains no records below this revision; 0 if it was never trimmed.",
              example = "300")
          long logTrimmedToRevision,
      @Schema(description = "Whether prune has no work left.", example = "true") boolean complete,
      @Schema(description = "The duration of the last prune, in milliseconds.", example = "120")
          long lastDurationMs,
      @Schema(
              description = "Why the last prune failed; omitted if it succeeded.",
              example = "The store failed to write: no space")
          @Nullable String lastError) {
    static Prune of(JobTotals<PruneResult> stats) {
      PruneResult work = stats.work();
      return new Prune(
          work.dryRun(),
          stats.runs(),
          stats.failures(),
          work.keys(),
          work.versions(),
          work.bytes(),
          work.prunedTo().value(),
          work.position().value(),
          work.logRecordsUpTo().value(),
          work.complete(),
          work.took().toMillis(),
          stats.lastError());
    }
  }

  @Schema(name = "CheckpointStats", description = "The totals of checkpoints since the start.")
  record Checkpoints(
      @Schema(description = "The number of checkpoints created.", example = "4") long runs,
      @Schema(description = "The number of failed attempts.", example = "0") long failures,
      @Schema(
              description = "The id of the last checkpoint; omitted if there is none.",
              example = "20261124T120000Z-r913")
          @Nullable String lastId,
      @Schema(description = "The revision of the last checkpoint.", example = "913")
          long lastRevision,
      @Schema(
              description = "The size of the last checkpoint's database files, in bytes.",
              example = "1048576")
          long lastBytes,
      @Schema(description = "The duration of the last attempt, in milliseconds.", example = "240")
          long lastDurationMs,
      @Schema(
              description = "Why the last attempt failed; omitted if it succeeded.",
              example = "Checkpoint is damaged")
          @Nullable String lastError) {
    static Checkpoints of(CheckpointStats stats) {
      CheckpointManifest last = stats.last();
      return new Checkpoints(
          stats.runs(),
          stats.failures(),
          last == null ? null : last.id(),
          last == null ? 0 : last.revision(),
          last == null ? 0 : last.bytes(),
          stats.lastDuration().toMillis(),
          stats.lastError());
    }
  }
}
