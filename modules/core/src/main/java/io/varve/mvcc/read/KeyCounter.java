package io.varve.mvcc.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreException;
import io.varve.model.Value;
import io.varve.model.status.StoreStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of one open store in the background, in passes that take a bounded share of one
 * thread. It reads nothing while the revision of the store stays the same. Thread-safe.
 */
public final class KeyCounter {
  /*
   * A pass counts the state of the revision at which it began, so keys that move meanwhile count
   * once. It registers no snapshot, because a pass over a large store takes minutes, and prune must
   * not wait for it. Instead, each step checks afterward that its keys are still readable at that
   * revision. If they are pruned, the step reads their newest versions.
   */

  /** The time between two calls of {@link #advance}. */
  public static final Duration TICK = Duration.ofSeconds(1);

  private static final long SLICE_MS = TICK.toMillis() / 10;

  /**
   * After a pass, the counter pauses for the duration of the pass's work multiplied by this factor.
   */
  private static final int PAUSE_FACTOR = 40;

  private static final long PAUSE_AFTER_FAILURE_MS = Duration.ofMinutes(1).toMillis();
  private static final int SMALL_STORE_VERSIONS = 5_000;
  private static final long SMALL_STORE_BYTES = 4 << 20;

  /**
   * The maximum steps for counting a small store at once. The limit is needed because the number of
   * versions is an estimate, so a store may only seem small.
   */
  private static final int SMALL_STORE_STEPS = 10;

  private static final ScanOptions KEYS = new ScanOptions(1, Long.MAX_VALUE, false, true);

  private final SnapshotManager snapshots;
  private final LongSupplier visible;
  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable Pass pass;

  @GuardedBy("lock")
  private long pausedUntilMs;

  private volatile Result result = new Result(0, null);

  /**
   * The number of keys that are neither deleted nor expired.
   *
   * @param keys the number of keys at {@code revision}
   * @param revision the revision that was counted; null during the first pass, when {@code keys} is
   *     the number that was found so far
   */
  public record Result(long keys, @Nullable Revision revision) {}

  /** Creates a counter for the store whose newest revision {@code visible} returns. */
  public KeyCounter(SnapshotManager snapshots, LongSupplier visible, InstantSource clock) {
    this.snapshots = snapshots;
    this.visible = visible;
    this.clock = clock;
  }

  /** Returns the last result. Never waits for a disk. */
  public Result last() {
    return result;
  }

  /**
   * Returns the last result. If {@code status} shows a store with at most a few thousand versions,
   * and the store has changed, this method first counts the keys, which takes milliseconds.
   */
  public Result refreshIfSmall(StoreStatus status) {
    long versions = status.engine().estimatedVersions() + status.unflushed().versions();
    if (versions > SMALL_STORE_VERSIONS || status.engine().totalSstBytes() > SMALL_STORE_BYTES) {
      return result;
    }
    lock.lock();
    try {
      if (isOutdated()) {
        pass = new Pass();
        for (int i = 0; i < SMALL_STORE_STEPS && pass != null; i++) {
          step(pass);
        }
      }
      return result;
    } finally {
      lock.unlock();
    }
  }

  /** Counts for about a tenth of a {@link #TICK}, if a pass is due or in progress. */
  public void advance() {
    lock.lock();
    try {
      long started = clock.millis();
      if (pass == null && isOutdated() && started >= pausedUntilMs) {
        pass = new Pass();
      }
      while (pass != null && clock.millis() - started < SLICE_MS) {
        step(pass);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isOutdated() {
    Revision counted = result.revision();
    return counted == null || counted.value() != visible.getAsLong();
  }

  @GuardedBy("lock")
  private void step(Pass running) {
    try {
      if (running.step()) {
        result = new Result(running.keys, new Revision(running.revision));
        pause(PAUSE_FACTOR * running.workMs);
      } else if (result.revision() == null) {
        result = new Result(running.keys, null);
      }
    } catch (StoreException e) {
      // The store is closed or cannot be read, which its state reports. The last result stands.
      var _ = snapshots.damage().note(e);
      pause(PAUSE_AFTER_FAILURE_MS);
    }
  }

  @GuardedBy("lock")
  private void pause(long ms) {
    pass = null;
    pausedUntilMs = clock.millis() + ms;
  }

  /** One count of all keys. A pass holds no resources of the store between its steps. */
  private final class Pass implements VersionScan.Visitor {
    private final long revision = visible.getAsLong();
    private final long timeMs = clock.millis();
    private KeyRange remaining = KeyRange.ALL;
    private long keys;
    private long workMs;

    /** Counts the next keys, and returns whether the count is complete. */
    boolean step() {
      long started = clock.millis();
      long before = keys;
      KeyRange rest = snapshots.scan().step(remaining, KEYS, revision, this);
      KeyRange read = rest == null ? remaining : new KeyRange(remaining.start(), rest.start());
      if (snapshots.registry().safePoints().highest(read) > revision) {
        keys = before;
        rest = snapshots.scan().step(remaining, KEYS, visible.getAsLong(), this);
      }
      workMs += clock.millis() - started;
      if (rest != null) {
        remaining = rest;
      }
      return rest == null;
    }

    @Override
    public boolean isFull() {
      return false;
    }

    @Override
    public @Nullable KeyRange take(Key key, long written, @Nullable Value value, KeyRange range) {
      if (value != null && !value.isExpiredAt(timeMs)) {
        keys++;
      }
      return null;
    }
  }
}
