package io.varve.txn.interactive;

import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import io.varve.model.history.Attribution;
import io.varve.txn.WriteView;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The request that commits an interactive transaction.
 *
 * @param step its number, or {@link TransactionRegistry#UNNUMBERED}
 * @param writes the last writes, which are undone if the transaction stays open
 * @param attribution the author and the message of the commit, or null
 * @param guard checks all keys that the commit would write; if it throws, the transaction stays
 *     open
 * @param records makes idempotency records to keep with the commit, from the response that the
 *     commit will have
 * @param isInSlot whether {@code records} returns the record of a client's slot, which then is the
 *     only stored outcome
 */
public record FinalStep(
    long step,
    Consumer<WriteView> writes,
    @Nullable Attribution attribution,
    Consumer<KeyRange> guard,
    Function<CommittedTransaction, List<IdempotencyRecord>> records,
    boolean isInSlot) {}
