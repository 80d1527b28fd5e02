package io.varve.bench.worker;

import io.varve.bench.stores.Contender;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The response of a worker to a {@link WorkerRequest}.
 *
 * @param result what the command promises, or null if it failed
 * @param error why it failed, or null
 */
public record WorkerResponse(@Nullable JsonNode result, @Nullable String error) {
  /** It is done. */
  public record Done() {}

  /**
   * A store is open.
   *
   * @param budgetBytes what it may take: the largest heap, and what it may take outside
   */
  public record Opened(Map<String, String> settings, long budgetBytes) {}

  /** The sum of all counters. */
  public record Total(long sum) {}

  /**
   * Numbers of a worker and its store.
   *
   * @param heapUsedBytes after a collection
   */
  public record Figures(long heapUsedBytes, Contender.Maintenance maintenance) {}
}
