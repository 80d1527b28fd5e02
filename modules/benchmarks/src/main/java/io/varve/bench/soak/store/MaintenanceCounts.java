package io.varve.bench.soak.store;

/**
 * What a store did beside the work.
 *
 * @param flushes that ended well
 * @param prunes that ended well
 * @param prunedVersions versions that prunes removed
 * @param failures of either
 */
public record MaintenanceCounts(long flushes, long prunes, long prunedVersions, long failures) {
  public static final MaintenanceCounts NONE = new MaintenanceCounts(0, 0, 0, 0);

  MaintenanceCounts plus(MaintenanceCounts other) {
    return new MaintenanceCounts(
        flushes + other.flushes,
        prunes + other.prunes,
        prunedVersions + other.prunedVersions,
        failures + other.failures);
  }

  public MaintenanceCounts minus(MaintenanceCounts other) {
    return new MaintenanceCounts(
        flushes - other.flushes,
        prunes - other.prunes,
        prunedVersions - other.prunedVersions,
        failures - other.failures);
  }
}
