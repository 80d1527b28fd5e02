package io.varve.client;

import java.util.List;

/**
 * The result of a batch.
 *
 * @param revision the revision that the batch created
 * @param durableRevision the newest revision that survives a power failure
 * @param operations the number of operations
 * @param generatedKeys the keys of its appends, in order
 */
public record BatchResult(
    long revision, long durableRevision, long operations, List<String> generatedKeys) {
  /** Copies the keys. */
  public BatchResult {
    generatedKeys = List.copyOf(generatedKeys);
  }
}
