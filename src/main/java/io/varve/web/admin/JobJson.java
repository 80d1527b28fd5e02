package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.jobs.CheckpointStats;
import io.varve.jobs.JobTotals;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.prune.PruneResult;
import io.varve.web.openapi.Doc;
import org.jspecify.annotations.Nullable;

/** The JSON responses with the results and totals of maintenance jobs. */
final class JobJson {
  private JobJson() {}

  @Schema(name = "StartedJob", description = "A job that continues after the response.")
  record Started(@Doc("The state of the job.") @Doc.Example("RUNNING") String state) {
    static final Started RUNNING = new Started("RUNNING");
  }

  @Schema(
      name = "FlushStats",
      description = "The result of one flush, or the totals since the start.")
  record Flush(
      @Doc("The number of successful flushes.") @Doc.Example("12") long runs,
      @Doc("The number of failed flushes.") @Doc.Example("0") long failures,
      @Doc("The number of commits written.") @Doc.Example("5000") long commits,
      @Doc("The number of keys written, summed over all flushes.") @Doc.Example("4200") long keys,
      @Doc("The number of versions written.") @Doc.Example("4800") long versions,
      @Doc("The number of versions that were not written because they were already obsolete.")
          @Doc.Example("200")
          long collapsedVersions,
      @Doc("The size of the keys and values written, in bytes.") @Doc.Example("1048576") long bytes,
      @Doc("The newest revision in the SST files.") long lastRevision,
      @Doc("The duration of the last flush, in milliseconds.") @Doc.Example("38")
          long lastDurationMs,
      @Doc("Why the last flush failed; omitted if it succeeded.")
          @Doc.Example("The store failed to flush: no space")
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
      @Doc("Whether the versions were only counted, not removed.") @Doc.Example("false")
          boolean dryRun,
      @Doc("The number of successful prunes.") @Doc.Example("3") long runs,
      @Doc("The number of failed prunes.") @Doc.Example("0") long failures,
      @Doc("The number of keys examined.") @Doc.Example("4200") long keys,
      @Doc("The number of versions removed.") @Doc.Example("900") long versions,
      @Doc("The size of the removed keys and values, in bytes.") @Doc.Example("65536") long bytes,
      @Doc("The oldest revision at which every read is exact.") @Doc.Example("400")
          long prunedToRevision,
      @Doc("The newest revision that prune has processed.") long lastRevision,
      @Doc("The log contains no records below this revision; 0 if it was never trimmed.")
          @Doc.Example("300")
          long logTrimmedToRevision,
      @Doc("Whether prune has no work left.") boolean complete,
      @Doc("The duration of the last prune, in milliseconds.") @Doc.Example("120")
          long lastDurationMs,
      @Doc("Why the last prune failed; omitted if it succeeded.")
          @Doc.Example("The store failed to write: no space")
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
          work.progress().prunedTo().value(),
          work.progress().position().value(),
          work.progress().logRecordsUpTo().value(),
          work.complete(),
          work.took().toMillis(),
          stats.lastError());
    }
  }

  @Schema(name = "CheckpointStats", description = "The totals of checkpoints since the start.")
  record Checkpoints(
      @Doc("The number of checkpoints created.") @Doc.Example("4") long runs,
      @Doc("The number of failed attempts.") @Doc.Example("0") long failures,
      @Doc("The id of the last checkpoint; omitted if there is none.")
          @Doc.Example("20261124T120000Z-r913")
          @Nullable String lastId,
      @Doc("The revision of the last checkpoint.") long lastRevision,
      @Doc("The size of the last checkpoint's database files, in bytes.") @Doc.Example("1048576")
          long lastBytes,
      @Doc("The duration of the last attempt, in milliseconds.") @Doc.Example("240")
          long lastDurationMs,
      @Doc("Why the last attempt failed; omitted if it succeeded.")
          @Doc.Example("Checkpoint is damaged")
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
