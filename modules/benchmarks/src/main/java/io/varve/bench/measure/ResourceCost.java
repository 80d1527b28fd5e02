package io.varve.bench.measure;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Processor time and disk writes of one or more rounds, including the store's background work.
 *
 * @param commits transactions, or for bulk the entries
 * @param dataBytes bytes of the keys and values in these commits
 * @param writtenBytes what the disk was given to write; NaN where that is not known
 */
public record ResourceCost(long commits, long dataBytes, double cpuSeconds, double writtenBytes) {

  /** Processor time per commit, or for bulk per entry, in microseconds. */
  @JsonProperty
  public double cpuMicros() {
    return cpuSeconds * 1e6 / commits;
  }

  /** Bytes written to disk per byte of data. */
  @JsonProperty
  public double writtenPerByte() {
    return writtenBytes / dataBytes;
  }

  /**
   * Returns the cost of all rounds together, or null if none has one. A median would miss the
   * flushes and compactions that only some rounds have.
   */
  public static @Nullable ResourceCost of(List<RoundResult> rounds) {
    return rounds.stream()
        .map(RoundResult::cost)
        .filter(Objects::nonNull)
        .reduce(ResourceCost::plus)
        .orElse(null);
  }

  private ResourceCost plus(ResourceCost other) {
    return new ResourceCost(
        commits + other.commits,
        dataBytes + other.dataBytes,
        cpuSeconds + other.cpuSeconds,
        writtenBytes + other.writtenBytes);
  }
}
