package io.varve.txn.interactive;

import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Commits of interactive transactions, for tests. */
final class FinalSteps {
  private FinalSteps() {}

  /**
   * Returns a commit without further writes or an attribution, whose outcome has its own record.
   */
  static FinalStep unnumbered(
      Consumer<KeyRange> guard, Function<CommittedTransaction, List<IdempotencyRecord>> records) {
    return new FinalStep(TransactionRegistry.UNNUMBERED, _ -> {}, null, guard, records, false);
  }
}
