package io.varve.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A job or a dead letter of a {@link VarveQueue}, as it was read.
 *
 * @param id the id that {@link VarveQueue#add} gave the job
 * @param value the value of the job
 * @param state what the job waits for
 * @param failures the number of attempts that have failed
 * @param error the reason of the last failure, or null
 * @param time when a delayed job returns, or when a dead letter failed; otherwise null
 */
public record JobInfo(
    String id,
    VarveValue value,
    State state,
    long failures,
    @Nullable String error,
    @Nullable Instant time) {
  /** The state of a job. */
  public enum State {
    /** Waits for a consumer. */
    READY,
    /** A consumer works on it. */
    RUNNING,
    /** Waits for the end of its delay. */
    DELAYED,
    /** Is a dead letter, which waits to be requeued or canceled. */
    DEAD
  }
}
