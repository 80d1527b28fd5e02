package io.varve.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.txn.StoreTransactionManager;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the session in use, and replaces it when the store is reopened after a failure or a
 * checkpoint is restored. Thread-safe.
 */
public final class StoreManager implements AutoCloseable {
  /*
   * States: OPEN -> READ_ONLY -> REOPENING -> OPEN, and OPEN -> RESTORING -> OPEN.
   *
   * The engine cannot be trusted after a failed write or sync: the kernel may have dropped pages
   * and would report success although the data is lost. So a failed store refuses writes and
   * continues to serve reads. Then a separate thread ends the session, closes the engine, opens it
   * again, and recovers it from the log as after a crash. With the log off, the new store takes
   * over the commits that the old store held in the heap. All calls are refused meanwhile. Failed
   * attempts are repeated after growing pauses for as long as the process lives. A store that fails
   * again soon after it was opened counts as a failed attempt.
   *
   * Open transactions end with their session, as at a restart: their snapshots belong to the old
   * store. A client that asks for the outcome of a commit that was reported as unknown gets it from
   * the log.
   *
   * A store that waits for a decision of the operator, such as whether to accept lost commits, is
   * not reopened: it stays read-only. A corrupt store stays read-only too. Because a reopening
   * interrupts reads, the store is not reopened while the disk accepts no writes.
   */
  private static final int MAX_DOUBLINGS = 20;

  private static final String REOPENING =
      "The store is being reopened after an error. Try again later.";
  private static final String WAITING =
      "The store is reopened once its disk accepts writes again. ";
  private static final String RESTORING = "The store is being replaced by a copy. Try again later.";

  private final BiFunction<MvccListener, @Nullable ReopenState, MvccStore> opening;
  private final Function<MvccStore, StoreSession> factory;
  private final MvccListener listener;
  private final ReopenSettings settings;
  private final BooleanSupplier mayReopen;
  private final ScheduledExecutorService reopener =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-reopen").daemon().factory());

  private volatile Current current;

  /** The session in which the request of a thread began; see {@link SessionScope}. */
  final ScopedValue<StoreSession> bound = ScopedValue.newInstance();

  @GuardedBy("this")
  private boolean closed;

  /** Whether the store stays closed until {@link #whileClosed} has replaced it. */
  @GuardedBy("this")
  private boolean isSuspended;

  /**
   * The number of consecutive failures. A reopening after a failure counts as a failure too, until
   * the store has stayed open for a while.
   */
  private final AtomicInteger failures = new AtomicInteger();

  private final AtomicLong reopenings = new AtomicLong();

  /** When the store was last opened, or last failed to open. */
  private volatile long changedNanos;

  /**
   * The pauses between attempts to reopen the store.
   *
   * @param firstPause the pause before the first attempt; each further pause is twice as long
   * @param longestPause the upper bound of a pause
   */
  public record ReopenSettings(Duration firstPause, Duration longestPause) {
    public static final ReopenSettings DEFAULTS =
        new ReopenSettings(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** Returns settings in which every pause is as long as the first. */
    public ReopenSettings withoutBackoff() {
      return new ReopenSettings(firstPause, firstPause);
    }
  }

  /** The session in use, and the reason why it refuses calls, or null. */
  private record Current(StoreSession session, @Nullable Outage outage) {}

  private record Outage(StoreState state, String reason) {}

  /**
   * Opens a store; passes on the exceptions of {@code opening}.
   *
   * @param opening opens the engine and the store over it; receives the state that the previous
   *     store has passed on, or null
   * @param factory creates the session of a store that was just opened
   * @param mayReopen returns whether a failed store should be reopened now, which is not the case
   *     on a full disk; may throw a {@link StoreException} that tells clients why the store is not
   *     reopened
   */
  public StoreManager(
      BiFunction<MvccListener, @Nullable ReopenState, MvccStore> opening,
      Function<MvccStore, StoreSession> factory,
      MvccListener listener,
      ReopenSettings settings,
      BooleanSupplier mayReopen) {
    this.opening = opening;
    this.factory = factory;
    this.listener = listener;
    this.settings = settings;
    this.mayReopen = mayReopen;
    this.changedNanos = System.nanoTime();
    synchronized (this) { // a store that fails while it is first opened is not reopened
      closed = true;
      try {
        this.current = new Current(openSession(null), null);
        closed = false;
      } finally {
        if (closed) {
          reopener.shutdownNow();
        }
      }
    }
  }

  /** Schedules the reopening of a store that has failed. */
  private final class ReopenTrigger implements MvccListener {
    @Override
    public void flushNeeded() {
      listener.flushNeeded();
    }

    @Override
    public void logWritten(int commits, long bytes) {
      listener.logWritten(commits, bytes);
    }

    @Override
    public void logSynced(long nanos) {
      listener.logSynced(nanos);
    }

    @Override
    public void harmlessDamage(String warning) {
      listener.harmlessDamage(warning);
    }

    @Override
    public void becameReadOnly(String reason, Throwable cause) {
      try {
        listener.becameReadOnly(reason, cause);
      } finally {
        schedule(pause());
      }
    }
  }

  /**
   * Returns the session in use. Throws STORE_UNAVAILABLE while there is none, and as {@link
   * #requireSameStore()} does.
   */
  public StoreSession current() {
    Current now = current;
    if (now.outage() != null) {
      throw StoreErrors.unavailable(now.outage().reason());
    }
    requireSameStore(now.session());
    return now.session();
  }

  /**
   * Throws STORE_UNAVAILABLE if the request of this thread began in a store that a restore has
   * replaced since.
   */
  public void requireSameStore() {
    requireSameStore(latest());
  }

  private void requireSameStore(StoreSession open) {
    if (!bound.orElse(open).store().storeId().equals(open.store().storeId())) {
      throw StoreErrors.unavailable(
          "A restore has replaced the store during this request. Send the request again if it also"
              + " applies to the restored store.");
    }
  }

  /**
   * Returns the session in use, or else the last session. The result is meant for status and
   * metrics, which stay valid after a session has ended.
   */
  public StoreSession latest() {
    return current.session();
  }

  /**
   * The store in use. Throws STORE_UNAVAILABLE while there is none, as do the methods below that
   * use {@link #current}.
   */
  public MvccStore store() {
    return current().store();
  }

  public StoreTransactionManager transactions() {
    return current().transactions();
  }

  /** The id of the store in use, or of the last store. */
  public StoreId storeId() {
    return latest().store().storeId();
  }

  /** The newest visible revision of the store in use, or of the last store. */
  public Revision visible() {
    return latest().store().visible();
  }

  public StoreState state() {
    Current now = current;
    return now.outage() == null ? now.session().store().state() : now.outage().state();
  }

  /** The reason why the store is not open; empty while it is. */
  public String stateReason() {
    Current now = current;
    return now.outage() == null ? now.session().store().stateReason() : now.outage().reason();
  }

  /** How often the store was reopened after an error. */
  public long reopenings() {
    return reopenings.get();
  }

  private void schedule(Duration pause) {
    try {
      var _ = reopener.schedule(this::reopen, pause.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      // It is closed.
    }
  }

  private synchronized void reopen() {
    if (closed || !needsReopening()) {
      return;
    }
    if (!mayReopenNow()) {
      schedule(settings.firstPause());
      return;
    }
    if (current.outage() == null && isCorrupt(current.session().store())) {
      return;
    }
    if (current.outage() == null) {
      if (wasOpenForLong()) {
        failures.set(0);
      }
      changedNanos = System.nanoTime();
    }
    end(StoreState.REOPENING, REOPENING, StoreSession::abandon);
    openNext(StoreState.REOPENING, true);
  }

  /**
   * Checks for corruption that would make the reopening fail, or would make the reopened store
   * fail.
   */
  private boolean isCorrupt(MvccStore store) {
    try {
      store.integrity().verifyManifest();
    } catch (StoreException e) {
      listener.reopening("Cannot verify the files of the failed store before it is reopened.", e);
    }
    try {
      return store.integrity().stopIfDamaged();
    } catch (StoreException _) {
      return false; // its engine is closed
    }
  }

  @GuardedBy("this")
  private boolean mayReopenNow() {
    try {
      return mayReopen.getAsBoolean();
    } catch (StoreException e) {
      if (current.outage() != null) {
        return true; // no reads are left to protect
      }
      if (current.session().store().updateReopenReason(WAITING + e.detail())) {
        listener.reopening(WAITING.strip(), e);
      }
      return false;
    }
  }

  /**
   * Ends the session without writing anything, and reopens the store, because the store may hold
   * commits that its cluster never agreed on. Does nothing if a reopening is in progress or the
   * store is closed.
   */
  public synchronized void forceReopen(String reason) {
    if (!closed && current.outage() == null) {
      end(StoreState.REOPENING, reason, StoreSession::abandon);
      openNext(StoreState.REOPENING, false);
    }
  }

  /**
   * Ends the session without writing anything, and refuses all calls with {@code reason} until
   * {@link #whileClosed} has replaced the store. Does nothing if the store is closed.
   */
  public synchronized void suspend(String reason) {
    if (!closed) {
      isSuspended = true;
      end(StoreState.RESTORING, reason, StoreSession::abandon);
      current = new Current(current.session(), new Outage(StoreState.RESTORING, reason));
    }
  }

  @GuardedBy("this")
  private boolean needsReopening() {
    Current now = current;
    return !isSuspended && (now.outage() != null || now.session().store().needsReopening());
  }

  /**
   * Ends the session in use, unless it has ended already; calls are refused with {@code reason}
   * from now on. The session may be broken, so a failure is only reported.
   */
  private void end(StoreState meanwhile, String reason, BiConsumer<StoreSession, String> ending) {
    Current now = current;
    if (now.outage() != null) {
      return;
    }
    current = new Current(now.session(), new Outage(meanwhile, reason));
    try {
      ending.accept(now.session(), reason);
    } catch (RuntimeException | Error e) {
      listener.reopening("The failed store did not close cleanly; it is reopened nevertheless.", e);
    }
  }

  /**
   * Opens a store together with its session. If creating the session fails, the store is closed
   * again, because an open store would prevent the next attempt from taking the lock.
   */
  private StoreSession openSession(@Nullable ReopenState before) {
    MvccStore store = opening.apply(new ReopenTrigger(), before);
    try {
      return factory.apply(store);
    } catch (RuntimeException | Error e) {
      store.abandon(REOPENING);
      throw e;
    }
  }

  /** Opens the store after its session has ended; schedules another attempt if that fails. */
  private boolean openNext(StoreState meanwhile, boolean isAfterError) {
    StoreSession before = current.session();
    try {
      StoreSession opened = openSession(before.store().reopenState());
      current = new Current(opened, null);
      changedNanos = System.nanoTime();
      if (isAfterError) {
        failures.incrementAndGet(); // until it has stayed open for a while
        reopenings.incrementAndGet();
      }
      if (meanwhile == StoreState.REOPENING) {
        listener.reopened(opened.store().visible());
      }
      return true;
    } catch (RuntimeException | Error e) { // such as too many threads, which may pass
      failures.incrementAndGet();
      changedNanos = System.nanoTime();
      String reason = REOPENING + " The last attempt failed: " + describe(e);
      current = new Current(before, new Outage(StoreState.REOPENING, reason));
      listener.reopening("Cannot reopen the store; retrying after a pause.", e);
      schedule(pause());
      return false;
    }
  }

  private static String describe(Throwable e) {
    return e instanceof StoreException ours ? ours.detail() : e.getClass().getSimpleName() + ".";
  }

  private boolean wasOpenForLong() {
    return System.nanoTime() - changedNanos > settings.longestPause().toNanos();
  }

  /**
   * The pause before the next attempt: doubled after each failure, and reset once the store has
   * stayed open for long.
   */
  private Duration pause() {
    int doublings = wasOpenForLong() ? 0 : Math.min(failures.get(), MAX_DOUBLINGS);
    Duration pause = settings.firstPause().multipliedBy(1L << doublings);
    return pause.compareTo(settings.longestPause()) < 0 ? pause : settings.longestPause();
  }

  /**
   * Closes the store, lets {@code work} change its directory, and opens the store that is there
   * afterwards. All calls are refused meanwhile. Rethrows an exception of {@code work}, once the
   * store is open again. Throws STORE_UNAVAILABLE if the store does not open; opening is then
   * retried in the background. That error and STORAGE_IO have an unknown outcome, because the store
   * may have been replaced.
   *
   * @param work receives the highest revision that was assigned
   */
  public synchronized <T> T whileClosed(LongFunction<T> work) {
    if (closed) {
      throw StoreErrors.shuttingDown();
    }
    end(StoreState.RESTORING, RESTORING, StoreSession::closeToBeReplaced);
    isSuspended = false;
    boolean opened = false;
    T result;
    try {
      result = work.apply(latest().store().lastAssigned().value());
    } catch (StoreException e) {
      throw e.code() == ErrorCode.STORAGE_IO ? e.withUnknownOutcome() : e;
    } finally {
      opened = openNext(StoreState.RESTORING, false);
    }
    if (!opened) {
      throw StoreErrors.unavailable(stateReason()).withUnknownOutcome();
    }
    return result;
  }

  /**
   * Closes the store cleanly and permanently. A failed store is first reopened once, because its
   * heap may hold commits that are stored nowhere else. Idempotent. Throws STORE_UNAVAILABLE if
   * that reopening fails.
   */
  @Override
  public void close() {
    reopener.shutdownNow();
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      if (needsReopening()) {
        end(StoreState.REOPENING, REOPENING, StoreSession::abandon);
        if (!openNext(StoreState.REOPENING, true)) {
          throw StoreErrors.unavailable(stateReason());
        }
      }
      latest().close();
    }
  }
}
