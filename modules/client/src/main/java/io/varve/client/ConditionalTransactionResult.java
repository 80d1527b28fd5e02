package io.varve.client;

/**
 * The result of a {@link ConditionalTransaction}.
 *
 * @param succeeded whether all conditions held
 * @param revision the revision that it created, or the one it read if it wrote nothing
 * @param durableRevision the newest revision that survives a power failure
 * @param results the results of the operations that ran
 */
public record ConditionalTransactionResult(
    boolean succeeded, long revision, long durableRevision, OperationResults results) {}
