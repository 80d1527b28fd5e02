package io.varve.txn.coordination;

import io.varve.backpressure.WriteAdmission;
import io.varve.clock.ClockGap;
import io.varve.commit.CommitTicket;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Key;
import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.capacity.CallerQuota;
import io.varve.model.capacity.HeapShare;
import io.varve.model.capacity.TableUsage;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.coordination.RowKeys;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs all work on locks and queues one at a time, under the <em>coordination lock</em>.
 * Thread-safe.
 *
 * <p>The lock is held until a commit is ordered, but not while the commit is synced. Workers
 * therefore never conflict, and still share their syncs. Commits of user keys alone do not take
 * this lock, so they never wait for its reads of the disk.
 */
final class DraftRunner {

  private static final int MAX_LEASES_AND_WAITERS = HeapShare.of(16 << 10, 200_000);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final ReentrantLock lock = new ReentrantLock();
  private final MvccStore store;
  private final CoordinationTable table;
  private final Consumer<CoordinationCommit> committer;
  private final Duration timeout;
  private final CallerQuota quota = new CallerQuota(MAX_LEASES_AND_WAITERS);
  private final Leases leases;
  private final WaitLines lines;

  /** A store leads at most once, so nothing else changes the rows after they are loaded. */
  private boolean isLoaded;

  private volatile boolean isInUse;

  DraftRunner(
      MvccStore store,
      Consumer<CoordinationCommit> committer,
      Duration timeout,
      LongSupplier nanoTime) {
    this.store = store;
    this.table = store.coordination();
    this.committer = committer;
    this.timeout = timeout;
    this.leases = new Leases(store.storeId(), quota, nanoTime);
    this.lines = new WaitLines(quota, nanoTime);
  }

  Leases leases() {
    return leases;
  }

  WaitLines lines() {
    return lines;
  }

  TableUsage usage() {
    return new TableUsage("leases", quota.used(), MAX_LEASES_AND_WAITERS, "the heap size");
  }

  /** Runs {@code work} on a draft that is then discarded. */
  <T extends @Nullable Object> T read(Function<Draft, T> work) {
    try {
      if (!lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw LimitErrors.logStall(timeout.toMillis());
      }
    } catch (InterruptedException _) {
      throw interrupted();
    }
    try {
      loadOnce();
      return work.apply(new Draft(table, store.clock().millis(), store.lastAssigned().value() + 1));
    } finally {
      lock.unlock();
    }
  }

  private void loadOnce() {
    if (!isLoaded) {
      if (store.state() != StoreState.READ_ONLY) {
        store.commits().requireWritable(); // refuses a follower
      }
      leases.load(table, store.clock().millis(), ClockGap.of(store.clock()));
      isInUse = table.get(RowKeys.IN_USE) != null;
      isLoaded = true;
    }
  }

  /**
   * Commits the rows that {@code plan} drafts, if there are any. Returns once everything that the
   * result depends on is visible. The plan may run twice, because a commit waits for its admission
   * without the lock.
   */
  <T> T commit(Function<Draft, T> plan) {
    store.commits().requireWritable();
    var result = new AtomicReference<T>();
    Predicate<Draft> hasRows =
        draft -> {
          result.set(plan.apply(draft));
          return !draft.isEmpty();
        };
    long addedBytes = read(draft -> hasRows.test(draft) ? draft.addedBytes() : -1);
    var isOrdered = new AtomicBoolean();
    if (addedBytes >= 0) {
      committer.accept(
          part(
              new WriteAdmission.Coordination(addedBytes, true),
              draft -> {
                draft.whenOrdered(() -> isOrdered.set(true));
                return hasRows.test(draft);
              }));
    }
    if (!isOrdered.get()) {
      awaitVisible();
    }
    return Objects.requireNonNull(result.get());
  }

  /**
   * Renews a lease, and returns false if it has ended. Most renewals do not take the lock, so a
   * commit that waits for room in the log costs nobody a lease.
   */
  boolean renew(Key row, long token, @Nullable Duration duration) {
    store.commits().requireWritable();
    if (leases.tryRestart(row, token, duration)) {
      awaitVisible();
      return true;
    }
    return commit(draft -> leases.renew(draft, row, token, duration));
  }

  /**
   * Returns the part of a commit that {@code plan} drafts. The plan returns false to refuse the
   * commit.
   */
  CoordinationCommit part(WriteAdmission.Coordination demand, Predicate<Draft> plan) {
    return new CoordinationCommit(this, demand, plan);
  }

  @Nullable CommitTicket order(Predicate<Draft> plan, CoordinationCommit.Ordering ordering) {
    return this.<@Nullable CommitTicket>read(
        draft -> {
          if (!plan.test(draft)) {
            return null;
          }
          if (!isInUse) {
            draft.put(RowKeys.IN_USE, new FieldWriter());
          }
          try {
            CommitTicket ticket = ordering.order(draft.rows());
            if (ticket != null) {
              isInUse = true;
              draft.ordered();
            }
            return ticket;
          } catch (InterruptedException _) {
            throw interrupted();
          }
        });
  }

  /** Waits until the rows that were read so far are visible. */
  void awaitVisible() {
    try {
      if (!store.awaitVisible(table.lastRevision(), timeout)) {
        throw StoreErrors.unavailable(
            "The commits that this request read are not confirmed by the log yet. Try again"
                + " later.");
      }
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  /**
   * Waits in a line until {@code plan} has a result, and commits it. Returns null after the longest
   * wait, and if the request was withdrawn.
   *
   * @param keepsPlace whether the place is kept after the longest wait
   */
  <T> @Nullable Granted<T> await(
      Key line, LeaseRequest request, boolean keepsPlace, Function<Draft, Optional<T>> plan) {
    WaitLines.Waiter waiter =
        read(_ -> Optional.ofNullable(lines.join(line, request))).orElseThrow(DraftRunner::tooMany);
    boolean hasTimedOut = false;
    try {
      Granted<T> granted = repeat(waiter, request, plan);
      hasTimedOut = granted == null;
      return granted;
    } catch (InterruptedException _) {
      throw interrupted();
    } finally {
      lock.lock();
      try {
        if (hasTimedOut && keepsPlace) {
          lines.keepPlace(waiter);
        } else {
          lines.leave(waiter);
        }
      } finally {
        lock.unlock();
      }
    }
  }

  private <T> @Nullable Granted<T> repeat(
      WaitLines.Waiter waiter, LeaseRequest request, Function<Draft, Optional<T>> plan)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      Optional<T> result =
          commit(
              draft -> {
                Optional<T> found = waiter.isInLine() ? plan.apply(draft) : Optional.empty();
                waiter.setParked(found.isEmpty());
                if (found.isPresent()) {
                  draft.whenOrdered(() -> lines.leave(waiter)); // its first lease takes its place
                }
                return found;
              });
      long leftNanos = request.maxWait().toNanos() - (System.nanoTime() - startNanos);
      if (result.isPresent()) {
        return new Granted<>(result.get(), waited);
      } else if (leftNanos <= 0 || !waiter.isInLine()) {
        return null;
      }
      waiter.await(Math.min(leftNanos, CHECK_INTERVAL.toNanos()));
      request.check().run();
    }
  }

  private static StoreException tooMany() {
    return LimitErrors.tooManyRequests(
        "This caller has used its share of the %s locks, claims and waiting requests. Release some, or give the server more memory."
            .formatted(MAX_LEASES_AND_WAITERS),
        MAX_LEASES_AND_WAITERS,
        CHECK_INTERVAL.toMillis());
  }

  private static StoreException interrupted() {
    Thread.currentThread().interrupt();
    return StoreErrors.shuttingDown();
  }
}
