package io.varve.txn.coordination;

import io.varve.model.Value;
import io.varve.mvcc.coordination.ResourceName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A job to add to a queue.
 *
 * @param delay the time from the commit until the job is ready
 * @param deadLetter the error with which the job is added as a dead letter; null for an ordinary
 *     job
 */
public record NewJob(
    ResourceName queue, Value value, Duration delay, @Nullable String deadLetter) {}
