package io.varve.bench.soak;

import io.varve.bench.soak.store.ResourceUsage;

/**
 * What was measured over one interval.
 *
 * @param elapsedSeconds since the start, at its end
 * @param seconds how long it was
 * @param operations that were done
 * @param conflicts transactions that met others
 * @param errors calls that failed and must not
 * @param wrongResponses that were proven
 * @param latency of all calls but bulk loads
 * @param figures of the process, at its end
 */
record Sample(
    double elapsedSeconds,
    double seconds,
    long operations,
    long conflicts,
    long errors,
    long wrongResponses,
    Latency latency,
    ResourceUsage figures) {
  /** This sample in a run that began earlier. */
  Sample after(double earlierSeconds) {
    return new Sample(
        earlierSeconds + elapsedSeconds,
        seconds,
        operations,
        conflicts,
        errors,
        wrongResponses,
        latency,
        figures);
  }

  double perSecond() {
    return operations / seconds;
  }
}
