package io.varve.txn.event;

import io.varve.txn.conflict.Conflict;
import io.varve.txn.options.TransactionOptions;
import java.util.List;

/**
 * The end of a transaction, as reported to listeners.
 *
 * @param operations reads and writes in it
 * @param nanos nanoseconds from its begin to its end
 * @param isTimed whether the listener asked for the times of its phases
 * @param phases the duration of each phase of its commit; empty if not timed
 * @param conflicts the conflicts, for an outcome of {@code CONFLICT}
 */
public record TransactionEnd(
    TransactionOptions options,
    TransactionOutcome outcome,
    int operations,
    long nanos,
    boolean isTimed,
    PhaseTimes phases,
    List<Conflict> conflicts) {}
