package io.varve.embedded;

import org.jspecify.annotations.Nullable;

/**
 * The result of a transaction that has committed.
 *
 * @param result the value that the transaction's function has returned
 * @param revision the revision of the commit; if the transaction wrote nothing, the revision that
 *     the transaction has read
 * @param wrote whether the transaction has changed anything
 * @param <T> the type of the result
 */
public record Committed<T extends @Nullable Object>(T result, long revision, boolean wrote) {}
