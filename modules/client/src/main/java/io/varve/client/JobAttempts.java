package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Counts how the earlier deliveries of a job have ended.
 *
 * @param failures the number of deliveries that failed, and so used up an attempt
 * @param releases the number of deliveries that returned the job to the queue without a failure
 * @param error the reason for the last failure
 */
record JobAttempts(long failures, long releases, @Nullable String error) {
  /**
   * The time to live of a job's counters. The counters must expire, because a revert or a delete
   * can remove the job and leave its counters behind.
   */
  static final Duration KEEP = Duration.ofDays(30);

  private static final int MAX_ERROR_CHARS = 1_000;

  static JobAttempts of(Optional<VarveEntry> stored) {
    JsonNode json = json(stored);
    return new JobAttempts(
        json.path("failures").asLong(0),
        json.path("releases").asLong(0),
        json.path("error").stringValue(null));
  }

  /**
   * Parses a JSON record of a job. A malformed record is treated as missing, because any client can
   * write the record and it must not stop the queue.
   */
  static JsonNode json(Optional<VarveEntry> stored) {
    try {
      return ResponseJson.MAPPER.readTree(
          stored.map(entry -> entry.value().array()).orElse(new byte[0]));
    } catch (JacksonException e) {
      return ResponseJson.MAPPER.missingNode();
    }
  }

  JobAttempts failed(String reason) {
    StringBuilder shortened = new StringBuilder();
    reason
        .codePoints()
        .limit(MAX_ERROR_CHARS)
        .map(point -> Character.getType(point) == Character.SURROGATE ? '?' : point)
        .forEach(shortened::appendCodePoint);
    return new JobAttempts(failures + 1, releases, shortened.toString());
  }

  JobAttempts released() {
    return new JobAttempts(failures, releases + 1, error);
  }

  /** Returns the value that is stored alongside a job. */
  VarveValue value() {
    ObjectNode json =
        ResponseJson.MAPPER.createObjectNode().put("failures", failures).put("releases", releases);
    return VarveValue.json((error == null ? json : json.put("error", error)).toString())
        .expiringAfter(KEEP);
  }

  /**
   * Returns the JSON record that is stored next to a dead letter, which is a job that is no longer
   * delivered. The record contains the number of failed attempts, the last error, and the {@code
   * time} at which the job became a dead letter.
   */
  VarveValue ofDeadLetter(Instant time) {
    return VarveValue.json(
        ResponseJson.MAPPER
            .createObjectNode()
            .put("attempts", failures)
            .put("error", error)
            .put("time", time.toString())
            .toString());
  }
}
