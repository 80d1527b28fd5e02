package io.varve.txn;

import io.varve.model.Entry;
import io.varve.model.ErrorCode;
import io.varve.model.Expiry;
import io.varve.model.MirroredRange;
import io.varve.model.StoreException;
import io.varve.model.StoreState;
import io.varve.mvcc.MvccStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Deletes expired keys in ordinary transactions, so that watchers, mirrors and other nodes learn of
 * it. Until then, {@link ReadClock} hides them from readers. Used by one thread at a time.
 */
public final class KeyExpiry {
  /** The label of its commits. Clients cannot use labels that begin with {@code varve.}. */
  public static final String LABEL = "varve.expiry";

  /** Returned by {@link #expireStep} if no key has expired. */
  static final int NOTHING_DUE = -1;

  /** Keys of one commit, so that none takes long. */
  private static final int STEP_KEYS = 1_000;

  /** Commits of one run; the remaining keys wait for the next run. */
  private static final int MAX_STEPS = 100;

  /** A smaller commit may succeed, and one key that cannot be deleted must not keep the others. */
  private static final Set<ErrorCode> OF_SOME_KEYS =
      Set.of(
          ErrorCode.TRANSACTION_TOO_LARGE,
          ErrorCode.RANGE_IS_MIRRORED,
          ErrorCode.RANGE_IS_RESERVED,
          ErrorCode.KEY_TOO_LARGE);

  /** Versions of this run whose keys cannot be deleted. */
  private final Set<Expiry> stuck = new HashSet<>();

  private final MvccStore store;
  private final StoreTransactionManager transactions;

  public KeyExpiry(MvccStore store, StoreTransactionManager transactions) {
    this.store = store;
    this.transactions = transactions;
  }

  /**
   * Deletes expired keys and returns how many. If the store cannot take writes now, as on a full
   * disk, the rest is left for the next run. A store that follows a leader deletes none, and
   * forgets those that its leader has deleted.
   */
  public int expireOverdue() {
    if (store.state() == StoreState.FOLLOWING) {
      int step = 0;
      while (step < MAX_STEPS && store.forgetReplaced(STEP_KEYS) == STEP_KEYS) {
        step++;
      }
      return 0;
    }
    int deleted = 0;
    int keys = STEP_KEYS;
    try {
      forgetMirrored();
      for (int step = 0; step < MAX_STEPS; step++) {
        try {
          int done = expireStep(keys);
          if (done == NOTHING_DUE) {
            break;
          }
          deleted += done;
        } catch (StoreException e) {
          if (!OF_SOME_KEYS.contains(e.code())) {
            throw e;
          }
          if (keys == 1) {
            stuck.addAll(next(1));
            keys = STEP_KEYS;
          } else {
            keys /= 2;
          }
        }
      }
    } catch (StoreException e) {
      if (!e.code().retryable()) {
        throw e;
      }
    }
    return deleted;
  }

  /**
   * Processes the first {@code keys} expired versions in one commit. Returns how many keys it
   * deleted, or {@link #NOTHING_DUE}. Throws what a commit throws.
   */
  int expireStep(int keys) {
    List<Expiry> due = next(keys);
    if (due.isEmpty()) {
      return NOTHING_DUE;
    }
    Executed<Step> executed =
        transactions.executeOnStored(
            TransactionOptions.DEFAULTS.labelled(LABEL), view -> delete(due, view));
    Step done = executed.result();
    if (done.handled.isEmpty()) {
      return NOTHING_DUE;
    }
    store.forgetExpired(done.handled, executed.revision());
    return done.deleted;
  }

  /** Returns the first expired versions that a commit may be able to delete. */
  private List<Expiry> next(int keys) {
    Predicate<Expiry> isMirrored = inMirroredRange();
    return store.expired(keys, expiry -> !stuck.contains(expiry) && !isMirrored.test(expiry));
  }

  /** Only its mirror deletes such a key, when the source does: the source may have renewed it. */
  private Predicate<Expiry> inMirroredRange() {
    List<MirroredRange> ranges = transactions.mirrors().ranges();
    return expiry -> ranges.stream().anyMatch(range -> expiry.key().startsWith(range.prefix()));
  }

  /** Forgets the expired versions that mirrors have deleted or replaced. */
  private void forgetMirrored() {
    if (transactions.mirrors().ranges().isEmpty()) {
      return;
    }
    for (int step = 0; step < MAX_STEPS; step++) {
      List<Expiry> due = store.expired(STEP_KEYS, inMirroredRange());
      if (due.isEmpty()
          || transactions.read(ReadPoint.STORED, view -> forgetReplaced(due, view))
              < STEP_KEYS / 2) {
        return;
      }
    }
  }

  private int forgetReplaced(List<Expiry> due, ReadView view) {
    List<Expiry> replaced =
        due.stream()
            .filter(expiry -> expiry.revision().compareTo(view.readRevision()) <= 0)
            .filter(expiry -> !isNewest(expiry, view))
            .toList();
    if (!replaced.isEmpty()) {
      store.forgetExpired(replaced, view.readRevision());
    }
    return replaced.size();
  }

  private static boolean isNewest(Expiry expiry, ReadView view) {
    Entry entry = view.get(expiry.key());
    return entry != null && entry.revision().equals(expiry.revision());
  }

  private record Step(List<Expiry> handled, int deleted) {}

  private static Step delete(List<Expiry> due, WriteView view) {
    List<Expiry> handled = new ArrayList<>(due.size());
    int deleted = 0;
    for (Expiry expiry : due) {
      if (expiry.revision().compareTo(view.readRevision()) > 0) {
        continue; // it came after the state that this transaction reads
      }
      if (isNewest(expiry, view)) {
        view.delete(expiry.key());
        deleted++;
      }
      handled.add(expiry);
    }
    return new Step(handled, deleted);
  }
}
