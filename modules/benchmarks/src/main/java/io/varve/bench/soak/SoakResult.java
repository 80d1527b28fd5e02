package io.varve.bench.soak;

import io.varve.bench.soak.store.MaintenanceCounts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a run has shown.
 *
 * @param target what was tested
 * @param settings of the run
 * @param samples in order
 * @param kinds how often each kind of work was done, and how long it took
 * @param conflicts transactions that met others and were, or could be, run again
 * @param refusals calls that a store did not take while it was restarted
 * @param errors by code
 * @param errorDetails the first of them
 * @param wrongResponses how many were proven
 * @param wrongDetails the first of them
 * @param restarts of the store under load
 * @param maintenance what the store did beside
 * @param checkpoints what became of them; null where the target can make none
 * @param copyAudits how often each copy was checked
 * @param acknowledged increments of each counter, which the store must keep whatever happens
 * @param ended false while the run goes on, and for ever if its process is killed
 */
record SoakResult(
    String target,
    SoakSettings settings,
    List<Sample> samples,
    Map<WorkKind, Latency> kinds,
    long conflicts,
    long refusals,
    SortedMap<String, Long> errors,
    List<String> errorDetails,
    long wrongResponses,
    List<String> wrongDetails,
    long restarts,
    MaintenanceCounts maintenance,
    @Nullable CheckpointCounts checkpoints,
    SortedMap<String, Long> copyAudits,
    List<Long> acknowledged,
    boolean ended) {
  long errorCount() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }

  long operations() {
    return samples.stream().mapToLong(Sample::operations).sum();
  }

  /** How long it really worked, up to its last sample. */
  Duration worked() {
    return Duration.ofSeconds(
        samples.isEmpty() ? 0 : Math.round(samples.getLast().elapsedSeconds()));
  }

  List<Finding> findings() {
    return SoakVerdict.judge(
        new SoakVerdict.Evidence(samples, wrongResponses, errorCount()), settings.limits());
  }

  /** A run that was killed before its first sample has only checked what earlier runs left. */
  boolean isPassed() {
    return (samples.isEmpty() && !ended) ? wrongResponses == 0 : SoakVerdict.isPassed(findings());
  }
}
