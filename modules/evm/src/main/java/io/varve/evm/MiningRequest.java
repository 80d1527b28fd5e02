package io.varve.evm;

import io.varve.evm.model.SignedTransaction;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A request to mine a block of waiting transactions. If the block is too large for the store, the
 * request is retried with fewer transactions.
 *
 * @param limit the maximum number of transactions
 * @param prepare runs at the start of each attempt, and returns whether the block is still wanted
 */
record MiningRequest(int limit, boolean evenIfEmpty, Predicate<BlockBuilder> prepare) {
  /**
   * Builds the block, and returns whether more transactions may be waiting. A block with
   * transactions is durable when this method returns, so that a failed commit can be retried with a
   * smaller block.
   */
  Sequencer.Ordered<Boolean> mine(Sequencer sequencer) {
    int size = limit;
    while (true) {
      List<SignedTransaction> tried = new ArrayList<>();
      try {
        return attempt(sequencer, size, tried);
      } catch (StoreException e) {
        // The log of a cluster bounds the size of a commit, and a busy store its duration.
        boolean isTooLarge = e.code() == ErrorCode.TRANSACTION_TOO_LARGE;
        if (tried.size() > 1 && (isTooLarge || e.code() == ErrorCode.TRANSACTION_CONFLICT)) {
          size = tried.size() / 2;
        } else if (!isTooLarge || tried.isEmpty() || !drop(sequencer, tried.getFirst())) {
          throw e;
        } else if (evenIfEmpty) {
          size = limit;
        } else {
          return new Sequencer.Ordered<>(true, () -> {});
        }
      }
    }
  }

  private Sequencer.Ordered<Boolean> attempt(
      Sequencer sequencer, int size, List<SignedTransaction> tried) {
    Sequencer.Ordered<Boolean> ordered =
        sequencer.write(
            builder -> {
              boolean isFull = prepare.test(builder) && builder.minePending(size, evenIfEmpty);
              tried.clear();
              tried.addAll(builder.chosen());
              return isFull;
            });
    return tried.isEmpty() ? ordered : new Sequencer.Ordered<>(ordered.await(), () -> {});
  }

  /**
   * Drops a transaction that is too large for a commit. Otherwise it would come first in every
   * later block, and stop the chain.
   */
  private static boolean drop(Sequencer sequencer, SignedTransaction oversized) {
    return sequencer.write(builder -> builder.dropOversized(oversized)).await();
  }
}
