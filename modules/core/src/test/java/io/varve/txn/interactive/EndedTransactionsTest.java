package io.varve.txn.interactive;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.mvcc.ManualClock;
import io.varve.txn.TransactionState;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.conflict.ConflictKind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EndedTransactionsTest {
  private static final Duration KEEP = Duration.ofHours(1);
  private static final int KEY_BYTES = 4096;
  private static final int CONFLICTS = 16;
  private static final int TOO_MANY =
      (int) (EndedTransactions.MAX_CONFLICT_BYTES / (CONFLICTS * KEY_BYTES)) + 1;

  private final ManualClock clock = new ManualClock(0);
  private final EndedTransactions ended = new EndedTransactions(100_000, KEEP, clock);

  @Test
  void add_conflictsOnLongKeys_forgetsTheOldestByBytes() {
    ended.add(ref(-1), TransactionStatus.ended("t-1", TransactionState.ROLLED_BACK, List.of()));

    add(0, TOO_MANY);

    assertThat(ended.find(ref(-1))).as("without conflicts").isNotNull();
    assertThat(ended.find(ref(0))).isNull();
    assertThat(ended.find(ref(TOO_MANY / 2))).isNotNull();
  }

  @Test
  void forgetOld_freesTheBytesOfTheConflicts() {
    add(0, TOO_MANY);
    clock.advance(KEEP);
    ended.forgetOld();

    add(TOO_MANY, TOO_MANY + 10);

    assertThat(ended.find(ref(TOO_MANY))).isNotNull();
  }

  private void add(int from, int to) {
    Key key = Key.of("k".repeat(KEY_BYTES));
    var conflict =
        new Conflict(key, ConflictKind.RANGE, new Revision(1), new Revision(2), null, null);
    for (int i = from; i < to; i++) {
      ended.add(
          ref(i),
          TransactionStatus.ended(
              ref(i).id(), TransactionState.CONFLICTED, Collections.nCopies(CONFLICTS, conflict)));
    }
  }

  private static TransactionRef ref(int number) {
    return new TransactionRef("", "t" + number);
  }
}
