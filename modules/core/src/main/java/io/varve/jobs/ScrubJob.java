package io.varve.jobs;

import static java.util.stream.Collectors.toSet;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.ScrubTask;
import io.varve.store.StoreManager;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies all files of the store and of its checkpoints, in passes and at a bounded rate. A run
 * reads about as much as the rate allows in one {@link #TICK}, and at least one file.
 */
public final class ScrubJob implements Job<Long> {

  /*
   * A pass has the files that existed when it began, in the order of their names. A newer file was
   * just written, and waits for the next pass. The position is saved after each run, so a service
   * that restarts often still completes its passes.
   *
   * The store itself reacts to corruption of the engine's files, see MvccStore.stopIfDamaged, and
   * the checkpoint service reacts to corruption of a checkpoint. This job only reports.
   */

  /** The time between two runs. */
  public static final Duration TICK = Duration.ofSeconds(1);

  /**
   * The minimum bytes that each file counts as, to account for the cost of opening it, so that many
   * small files do not exceed the rate.
   */
  private static final long MIN_FILE_BYTES = 64 << 10;

  private static final Logger log = LoggerFactory.getLogger(ScrubJob.class);

  private final StoreManager sessions;
  private final Supplier<List<ScrubTask>> checkpoints;
  private final Settings settings;
  private final InstantSource clock;

  private final Deque<ScrubTask> remaining = new ArrayDeque<>();

  /** The store that {@link #remaining} belongs to; null if no pass is in progress. */
  private @Nullable MvccStore scrubbed;

  /** The time at which the scrub may continue without exceeding its rate. */
  private Instant resumeAt = Instant.MIN;

  private volatile ScrubPosition position;

  /** The files that have failed, each with its store. */
  private final Map<String, MvccStore> failed = new ConcurrentHashMap<>();

  private final AtomicLong bytes = new AtomicLong();

  /**
   * The settings of the scrub.
   *
   * @param interval the least time between the starts of two passes; zero for no scrub
   * @param positionFile where the position is saved
   */
  public record Settings(Duration interval, long bytesPerSecond, Path positionFile) {}

  /** Creates a job that continues at the saved position. {@code clock} must never step back. */
  public ScrubJob(
      StoreManager sessions,
      Supplier<List<ScrubTask>> checkpoints,
      Settings settings,
      InstantSource clock) {
    this.sessions = sessions;
    this.checkpoints = checkpoints;
    this.settings = settings;
    this.clock = clock;
    this.position = ScrubPosition.read(settings.positionFile(), clock.instant());
  }

  @Override
  public String name() {
    return "scrub";
  }

  @Override
  public boolean isDue() {
    StoreState state = sessions.state();
    if (settings.interval().isZero()
        || (state != StoreState.OPEN && state != StoreState.FOLLOWING)) {
      return false;
    }
    forgetRemovedFiles();
    Instant now = clock.instant();
    return !now.isBefore(resumeAt)
        && (position.isInPass() || !now.isBefore(position.started().plus(settings.interval())));
  }

  /**
   * Forgets the failure of a log segment once the segment is trimmed, and the failures of a store
   * once the store is replaced, so that their alert ends.
   */
  private void forgetRemovedFiles() {
    if (!failed.isEmpty()) {
      MvccStore store = sessions.store();
      failed.values().removeIf(owner -> owner != store);
      failed
          .keySet()
          .retainAll(store.integrity().scrubTasks().stream().map(ScrubTask::file).collect(toSet()));
    }
  }

  /** Returns the bytes that it has read. */
  @Override
  public Long runOnce() {
    Instant started = clock.instant();
    MvccStore store = sessions.store();
    if (store != scrubbed) {
      plan(store, started);
    }
    long read = 0;
    long cost = 0;
    while (!remaining.isEmpty() && cost < settings.bytesPerSecond() * TICK.toSeconds()) {
      long fileBytes = verify(remaining.getFirst(), store);
      position = position.after(remaining.removeFirst().file());
      read += fileBytes;
      cost += Math.max(fileBytes, MIN_FILE_BYTES);
    }
    if (remaining.isEmpty()) {
      position = position.ended(clock.instant());
      scrubbed = null;
    }
    position.write(settings.positionFile());
    resumeAt = started.plus(Duration.ofSeconds(cost).dividedBy(settings.bytesPerSecond()));
    bytes.addAndGet(read);
    return read;
  }

  /** Starts a pass, or continues the current pass after startup, a reopening or a restore. */
  private void plan(MvccStore store, Instant now) {
    List<ScrubTask> all = new ArrayList<>(store.integrity().scrubTasks());
    all.addAll(checkpoints.get());
    all.sort(Comparator.comparing(ScrubTask::file));
    if (!position.isInPass()) {
      position = position.startedAt(now);
    }
    remaining.clear();
    all.stream()
        .filter(task -> task.file().compareTo(position.lastFile()) > 0)
        .forEach(remaining::add);
    scrubbed = store;
  }

  /**
   * Verifies one file. A failure does not end the pass, because the remaining files would then
   * never be verified.
   */
  private long verify(ScrubTask task, MvccStore store) {
    if (Thread.currentThread().isInterrupted()) {
      throw StoreErrors.shuttingDown();
    }
    try {
      long read = task.verify().getAsLong();
      failed.remove(task.file());
      return read;
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED && e.code() != ErrorCode.STORAGE_IO) {
        throw e;
      }
      failed.put(task.file(), store);
      log.warn(
          "The scrub found {} corrupt or unreadable: {} Check the disk; see"
              + " docs/operate/operations.md for the recovery",
          task.file(),
          StoreErrors.damage(e));
      return 0;
    }
  }

  /** The bytes that were read since the start. Thread-safe, as are the following methods. */
  public long bytes() {
    return bytes.get();
  }

  /** The number of files of the store that were corrupt or unreadable when they were last read. */
  public int failedFiles() {
    return failed.size();
  }

  /** When the last pass ended; the epoch if none has. */
  public Instant lastPass() {
    return position.ended();
  }
}
