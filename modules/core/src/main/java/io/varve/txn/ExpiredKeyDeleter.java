package io.varve.txn;

import io.varve.model.MirroredRange;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.read.LatestVersionCheck;
import io.varve.txn.options.TransactionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired keys in ordinary transactions, so that watchers, mirrors and other nodes learn of
 * the expiry. Until an expired key is deleted, {@link ReadTimeClock} hides the key from readers.
 * Used by one thread at a time.
 */
public final class ExpiredKeyDeleter {
  /**
   * The label of the commits that delete expired keys. Clients cannot use labels that begin with
   * {@code varve.}.
   */
  public static final String LABEL = "varve.expiry";

  /** Returned by {@link #expire(List)} if no key has expired. */
  static final int NOTHING_DUE = -1;

  /** The maximum number of keys that one commit deletes. */
  private static final int STEP_KEYS = 5_000;

  /**
   * The maximum time that a step spends on looking up keys. The time is limited because the engine
   * reads the block of each key, however large the block is.
   */
  private static final Duration STEP_TIME = Duration.ofMillis(250);

  /** After this time a run begins no further step. */
  private static final Duration RUN_TIME = Duration.ofSeconds(1);

  /**
   * The errors after which a smaller commit is tried, because one key that cannot be deleted must
   * not prevent the deletion of the other keys.
   */
  private static final Set<ErrorCode> KEY_SPECIFIC_ERRORS =
      Set.of(
          ErrorCode.TRANSACTION_TOO_LARGE,
          ErrorCode.TRANSACTION_EXPIRED,
          ErrorCode.TRANSACTION_CONFLICT,
          ErrorCode.RANGE_IS_MIRRORED,
          ErrorCode.RANGE_IS_RESERVED,
          ErrorCode.STORAGE_IO);

  /** Versions whose keys cannot be deleted. */
  private final Set<Expiry> stuck = new HashSet<>();

  private final MvccStore store;
  private final StoreTransactionManager transactions;
  private int stepKeys = STEP_KEYS;
  private boolean isBehind;
  private @Nullable StoreException failure;

  public ExpiredKeyDeleter(MvccStore store, StoreTransactionManager transactions) {
    this.store = store;
    this.transactions = transactions;
  }

  /**
   * Deletes expired keys for about a second, and returns their number. Throws if the store accepts
   * no commit at present, for instance because the disk is full. A step that fails for another
   * reason is retried with half as many keys; see {@link #failure}. A store that follows a leader
   * deletes no key, and only forgets the keys that the leader has deleted.
   */
  public int expireOverdue() {
    long deadlineNanos = System.nanoTime() + RUN_TIME.toNanos();
    isBehind = false;
    if (store.state() == StoreState.FOLLOWING) {
      forgetReplaced(_ -> true, deadlineNanos);
      return 0;
    }
    if (!transactions.mirrors().ranges().isEmpty()) {
      forgetReplaced(inMirroredRange(), deadlineNanos);
    }
    int deleted = 0;
    for (int done = stepOrHalve(); done != NOTHING_DUE; done = stepOrHalve()) {
      deleted += done;
      if (hasPassed(deadlineNanos)) {
        isBehind = !next(1).isEmpty();
        break;
      }
    }
    return deleted;
  }

  /** Whether the last run has left expired keys for lack of time. */
  public boolean isBehind() {
    return isBehind;
  }

  /**
   * Returns why the first step failed, or null. A step that failed only because it was too large
   * does not count.
   */
  public @Nullable StoreException failure() {
    return failure;
  }

  /**
   * Runs a step, and halves its size until the step succeeds. If a step with a single key fails,
   * that key is skipped from then on.
   */
  private int stepOrHalve() {
    while (true) {
      List<Expiry> due = next(stepKeys);
      try {
        int done = expire(due);
        stepKeys = Math.min(STEP_KEYS, stepKeys + stepKeys / 4 + 1);
        return done;
      } catch (StoreException e) {
        if (!KEY_SPECIFIC_ERRORS.contains(e.code())) {
          throw e;
        }
        if (failure == null && (due.size() == 1 || e.code() != ErrorCode.TRANSACTION_TOO_LARGE)) {
          failure = e;
        }
        if (due.size() == 1) {
          stuck.addAll(due);
          return 0;
        }
        stepKeys = due.size() / 2;
      }
    }
  }

  /**
   * Deletes expired keys in one commit. Returns how many keys it deleted, or {@link #NOTHING_DUE}.
   * Throws the same errors as a commit.
   */
  int expire(List<Expiry> due) {
    if (due.isEmpty()) {
      return NOTHING_DUE;
    }
    Executed<Step> executed =
        transactions.executeOnStored(
            TransactionOptions.DEFAULTS.labelled(LABEL), transaction -> delete(due, transaction));
    Step done = executed.result();
    if (done.handled.isEmpty()) {
      return NOTHING_DUE;
    }
    store.expiries().forgetExpired(done.handled, executed.revision());
    return done.deleted;
  }

  /** Returns the first expired versions that a commit may be able to delete, sorted by key. */
  List<Expiry> next(int keys) {
    Predicate<Expiry> isMirrored = inMirroredRange();
    List<Expiry> due =
        new ArrayList<>(
            store
                .expiries()
                .expired(keys, expiry -> !stuck.contains(expiry) && !isMirrored.test(expiry)));
    due.sort(Comparator.comparing(Expiry::key));
    return due;
  }

  /**
   * Whether a key is in a mirrored range. Only the mirror deletes such a key, when the source
   * deletes it, because the source may have renewed the key.
   */
  private Predicate<Expiry> inMirroredRange() {
    List<MirroredRange> ranges = transactions.mirrors().ranges();
    return expiry ->
        !ranges.isEmpty()
            && ranges.stream().anyMatch(range -> expiry.key().startsWith(range.prefix()));
  }

  /** Forgets the expired versions that a leader or a mirror has deleted or replaced. */
  private void forgetReplaced(Predicate<Expiry> wanted, long deadlineNanos) {
    int forgotten;
    do {
      forgotten = store.expiries().forgetReplaced(STEP_KEYS, wanted);
    } while (forgotten >= STEP_KEYS / 2 && !hasPassed(deadlineNanos));
  }

  private static boolean hasPassed(long deadlineNanos) {
    return System.nanoTime() - deadlineNanos > 0;
  }

  private record Step(List<Expiry> handled, int deleted) {}

  private static Step delete(List<Expiry> due, Transaction transaction) {
    long deadlineNanos = System.nanoTime() + STEP_TIME.toNanos();
    List<Expiry> handled = new ArrayList<>(due.size());
    int deleted = 0;
    try (LatestVersionCheck versions = transaction.checkVersions()) {
      for (Expiry expiry : due) {
        if (expiry.revision().compareTo(transaction.readRevision()) > 0) {
          continue; // it came after the state that this transaction reads
        }
        if (!versions.isReplaced(expiry)) {
          transaction.deleteStored(expiry.key());
          deleted++;
        }
        handled.add(expiry);
        if (handled.size() % 64 == 0 && hasPassed(deadlineNanos)) {
          break;
        }
      }
    }
    return new Step(handled, deleted);
  }
}
