package io.varve.client;

import java.util.List;

/**
 * The result of {@link VarveClient#batch(List)}.
 *
 * @param revision the revision that the batch created
 * @param durableRevision the newest revision that survives a power failure
 * @param operations the number of operations in the batch
 * @param generatedKeys the keys that the server generated for append operations, in the order of
 *     the operations
 */
public record BatchResult(
    long revision, long durableRevision, long operations, List<String> generatedKeys) {
  /** Creates the record with an unmodifiable copy of the keys. */
  public BatchResult {
    generatedKeys = List.copyOf(generatedKeys);
  }
}
