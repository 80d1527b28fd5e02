package io.varve.bench.worker;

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

  /** A store is open. */
  public record Opened(Map<String, String> settings) {}

  /** The sum of all counters. */
  public record Total(long sum) {}
}
