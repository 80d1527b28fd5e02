package io.varve.client;

/**
 * The result of a {@link ConditionalTransaction}.
 *
 * @param succeeded whether all conditions were true
 * @param revision the revision that the transaction created or, if the transaction wrote nothing,
 *     the revision that it read
 * @param durableRevision the newest revision that survives a power failure
 * @param results the results of the success operations if all conditions were true, and otherwise
 *     the results of the failure operations
 */
public record ConditionalTransactionResult(
    boolean succeeded, long revision, long durableRevision, OperationResults results) {}
