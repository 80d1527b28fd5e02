package io.varve.txn.coordination;

import java.time.Duration;

/**
 * The outcome of a {@link LeaseRequest} that has got what it asked for.
 *
 * @param waited the lease began at least this long after the request had arrived
 */
public record Granted<T>(T result, Duration waited) {}
