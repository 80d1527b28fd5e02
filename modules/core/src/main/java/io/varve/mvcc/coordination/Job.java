package io.varve.mvcc.coordination;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Key;
import io.varve.model.Value;
import java.nio.ByteBuffer;

/**
 * A job, without its value.
 *
 * @param timeMs when the job entered its state, in milliseconds since 1970; for a delayed job, when
 *     its delay ends
 */
public record Job(
    ResourceName queue, JobId id, JobState state, long timeMs, int valueBytes, Attempts attempts) {

  /**
   * How the deliveries of a job have ended.
   *
   * @param deliveries the number of claims
   * @param failures the claims that have reported a failure
   * @param abandoned the claims whose lease has expired
   * @param error the reason for the last failure; empty if there is none
   */
  public record Attempts(long deliveries, long failures, long abandoned, String error) {

    public static final Attempts NONE = new Attempts(0, 0, 0, "");

    private static final int MAX_ERROR_CHARS = 1_000;

    public Attempts plusDeliveries(int change) {
      return new Attempts(deliveries + change, failures, abandoned, error);
    }

    public Attempts plusFailure(String reason) {
      return new Attempts(
          deliveries,
          failures + 1,
          abandoned,
          reason.substring(0, Math.min(reason.length(), MAX_ERROR_CHARS)));
    }

    public Attempts plusAbandoned() {
      return new Attempts(deliveries, failures, abandoned + 1, error);
    }
  }

  public static Job decode(JobState state, Key key, Value row) {
    return FieldReader.read(
        "the row of a job",
        ByteBuffer.wrap(row.array()),
        in ->
            new Job(
                RowKeys.queueOf(key),
                RowKeys.idOf(key),
                state,
                in.number(),
                in.smallNumber(),
                new Attempts(in.number(), in.number(), in.number(), in.text())));
  }

  public FieldWriter encode() {
    return new FieldWriter()
        .number(timeMs)
        .number(valueBytes)
        .number(attempts.deliveries)
        .number(attempts.failures)
        .number(attempts.abandoned)
        .text(attempts.error);
  }

  public Key key() {
    return RowKeys.job(state, queue, id);
  }

  public Job with(JobState next, long nextTimeMs, Attempts nextAttempts) {
    return new Job(queue, id, next, nextTimeMs, valueBytes, nextAttempts);
  }
}
