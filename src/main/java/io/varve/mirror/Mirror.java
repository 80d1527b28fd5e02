package io.varve.mirror;

import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.log.packed.WriteMap;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.MirrorPosition;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.capacity.HeapShare;
import io.varve.model.history.Attribution;
import io.varve.model.status.StoreState;
import io.varve.mvcc.mirror.MirrorErrors;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import io.varve.txn.MirroredRangeManager;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a range of this store equal to a range of another store. Thread-safe. */
public final class Mirror implements AutoCloseable {
  /*
   * Each commit of the source becomes one commit here, which also holds the position of the
   * mirror. So it is applied exactly once, whatever crashes when, and readers see transactions
   * whole. It is ordered only if the position is still that of the previous commit, so two
   * mirrors of one name cannot both apply it.
   *
   * If the source has trimmed its log past that position, the range is compared with a snapshot and
   * the differences are written. Until that is done, the position says that the range is not whole.
   * A source with another history may have lost its data, of which this range is then the only
   * copy. So that comparison waits until an operator asks for it.
   *
   * The position belongs to one session of this store: a restore or a reopening may take it back.
   * Each event of the source, among them the progress of a quiet range, checks for that.
   */
  private static final Logger log = LoggerFactory.getLogger(Mirror.class);

  private static final Duration RETRY = Duration.ofSeconds(2);

  /**
   * How often the source reports its progress. A source that is silent for three times as long
   * counts as disconnected.
   */
  private static final Duration PROGRESS = Duration.ofSeconds(3);

  /** The silence after which a progress report is overdue. */
  private static final long OVERDUE_MS = PROGRESS.plusSeconds(1).toMillis();

  /** How often a quiet range's position is updated, so that it stays within the source's log. */
  private static final long POSITION_UPDATE_INTERVAL_MS = 60_000;

  /** The mirror is blocked if the source trims its log during this many copies in a row. */
  private static final int MAX_OVERTAKEN = 3;

  /**
   * The heap that a commit may take. No setting limits a commit, because the source has accepted
   * it, and a source with the same memory makes no larger one.
   */
  private static final int MAX_COMMIT_HEAP_BYTES = HeapShare.of(3, 3 << 29);

  /** Errors that only an operator can resolve, whichever side reports them. */
  private static final Set<String> BLOCKING =
      Set.of(
          ErrorCode.RANGE_IS_MIRRORED.name(),
          ErrorCode.RANGE_IS_RESERVED.name(),
          ErrorCode.REVISION_PRUNED.name(),
          ErrorCode.REVISION_LOST.name(),
          ErrorCode.KEY_TOO_LARGE.name(),
          ErrorCode.VALUE_TOO_LARGE.name(),
          ErrorCode.TRANSACTION_TOO_LARGE.name());

  /** The errors of a source whose history does not contain the position. */
  private static final Set<String> OTHER_HISTORY =
      Set.of(ErrorCode.REVISION_LOST.name(), ErrorCode.REVISION_IN_FUTURE.name());

  private static final String STORE_REPLACED =
      "This store was reopened or restored; reconnecting to the source.";

  private static final String PAUSED_BY_RESTORE =
      "The mirror is paused because this store was restored. Resume it to let the source overwrite"
          + " the restored keys, or detach it to keep them.";

  private static final String CONNECTING = "Connecting to the source.";

  private final MirrorSettings settings;
  private final StoreManager stores;
  private final VarveClient source;
  private final InstantSource clock;
  private final Thread thread;

  private volatile MirrorState state = MirrorState.CONNECTING;
  private volatile String reason = "The mirror has not started yet.";
  private volatile boolean isPaused;
  private volatile boolean isClosed;
  private volatile @Nullable WatchStream stream;

  /** The session of this store that {@link #state} describes. */
  private volatile StoreSession used;

  /** How often an operator has asked for a copy of the range. */
  private final AtomicInteger resyncsRequested = new AtomicInteger();

  /** How many requested copies are complete or canceled. Used by the mirror's thread. */
  private int resyncsDone;

  /** The last requested copy that has connected to its source. Used by the mirror's thread. */
  private int resyncStarted;

  /** The source that the requested copy connected to. The request accepts no other source. */
  private @Nullable StoreId acceptedSource;

  /** When the range was last up to date, and how far it was behind at that time. */
  private volatile long currentMs;

  private volatile long lagMs;

  /**
   * Says which queues of the source are not copied; empty if there are none. Used by the thread of
   * the mirror.
   */
  private String omission = "";

  private long omissionCheckedMs;

  private final AtomicLong commits = new AtomicLong();
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong copies = new AtomicLong();

  /** Creates a mirror of {@code source}. Closing the mirror also closes {@code source}. */
  public Mirror(
      MirrorSettings settings, StoreManager stores, VarveClient source, InstantSource clock) {
    this.settings = settings;
    this.stores = stores;
    this.used = stores.latest();
    this.source = source;
    this.clock = clock;
    this.currentMs = clock.millis();
    this.thread =
        Thread.ofPlatform().name("varve-mirror-" + settings.name()).daemon().unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  public MirrorSettings settings() {
    return settings;
  }

  private void run() {
    while (!isClosed) {
      if (isReplaced()) {
        enter(MirrorState.CONNECTING, STORE_REPLACED);
        used = stores.latest();
      }
      int asked = resyncsRequested.get();
      if (stores.state() == StoreState.FOLLOWING) {
        dropResync(asked, "this node is no longer the leader");
        enter(
            MirrorState.CONNECTING,
            "This node is not the leader of its cluster; the leader runs the mirror.");
        currentMs = clock.millis(); // the leader reports the lag
        LockSupport.parkNanos(this, RETRY.toNanos());
      } else if (isPaused || state == MirrorState.BLOCKED) {
        LockSupport.parkNanos(this, RETRY.toNanos());
      } else {
        follow(resyncsRequested.get());
      }
    }
  }

  /** The reason comes first, so that whoever sees the state sees its reason too. */
  private void enter(MirrorState next, String why) {
    reason = why;
    state = next;
  }

  /** Follows the source until the stream or the session of this store ends. */
  private void follow(int asked) {
    try {
      StoreSession store = stores.current();
      if (store.transactions().mirrors().isPausedByRestore(settings.name())) {
        dropResync(asked, "this store was restored");
        enter(MirrorState.PAUSED, PAUSED_BY_RESTORE);
        LockSupport.parkNanos(this, RETRY.toNanos());
        return;
      }
      if (state == MirrorState.PAUSED) { // set above while it was being resumed
        enter(MirrorState.CONNECTING, CONNECTING);
      }
      new Session(store, asked).follow();
    } catch (VarveException e) {
      if (resyncStarted != asked) {
        dropResync(asked, "its source does not respond");
      }
      if (OTHER_HISTORY.contains(e.code())) {
        StoreException replaced = MirrorErrors.sourceReplaced(settings.name());
        handleFailure(replaced.code().name(), replaced.detail());
      } else {
        handleFailure(e.code(), e.problem().detail());
      }
    } catch (StoreException e) {
      handleFailure(e.code().name(), e.detail());
    } catch (RuntimeException | Error e) { // such as a lack of memory, which may pass
      log.error(
          "Mirror {} failed unexpectedly; retrying in {} s", settings.name(), RETRY.toSeconds(), e);
      handleFailure(
          "", "The mirror failed unexpectedly and is retrying. See the log of the service.");
    }
  }

  /** Cancels a resync, which accepts only the source that responds now, not a later store. */
  private void dropResync(int asked, String why) {
    if (resyncsDone != asked) {
      resyncsDone = asked;
      log.warn(
          "The resync of mirror {} was canceled because {}. Request the resync again.",
          settings.name(),
          why);
    }
  }

  private void handleFailure(String code, String why) {
    if (isClosed || isPaused) {
      return;
    }
    if (BLOCKING.contains(code)) {
      log.warn("Mirror {} is blocked until it is resumed or resynced: {}", settings.name(), why);
      enter(MirrorState.BLOCKED, why);
    } else {
      enter(MirrorState.CONNECTING, why);
      LockSupport.parkNanos(this, RETRY.toNanos());
    }
  }

  /**
   * The state for one session of the store and one stream from the source. Used by the mirror's
   * thread.
   */
  private final class Session {
    private final StoreSession store;
    private final MirroredRangeManager mirrors;
    private final StoreId self;
    private final int asked;
    private final PendingCommits pending = new PendingCommits();

    /** The stores through which the range is mirrored, with the direct source last. */
    private List<StoreId> through = List.of();

    private int overtaken;
    private boolean hasJustCopied;
    private @Nullable MirrorPosition at;
    private @Nullable RangeCopy copy;

    /** The commit of the source whose parts are arriving, and their changes so far. */
    private String collected = "";

    private WriteMap writes = new WriteMap();
    private final Set<KeyRange> deletedRanges = new LinkedHashSet<>();

    private long notedMs = clock.millis();

    Session(StoreSession store, int asked) {
      this.asked = asked;
      this.store = store;
      this.mirrors = store.transactions().mirrors();
      this.self = mirrors.lineageId();
    }

    void follow() {
      if (settings.overwrite() && asked == resyncsDone) {
        mirrors.requireNotDetached(settings.range());
      }
      mirrors.attach(settings.range(), settings.overwrite());
      at = mirrors.position(settings.name());
      var watch =
          source
              .watch(VarveScan.prefix(VarveKey.of(settings.prefix().array())))
              .snapshot()
              .earlierPartsTo(this::collect)
              .progress(PROGRESS)
              .mirror(self.text());
      if (at != null && at.whole() && asked == resyncsDone) {
        watch.after(at.storeId() + "-" + at.revision());
      }
      try (WatchStream events = watch.open()) {
        stream = events;
        while (!isClosed && !isPaused && asked == resyncsRequested.get() && events.hasNext()) {
          if (isReplaced()) {
            return;
          }
          WatchEvent event = events.next();
          through = events.origins().stream().map(StoreId::new).toList();
          apply(event);
        }
      } finally {
        stream = null;
      }
      pending.awaitAll();
    }

    private void apply(WatchEvent event) {
      switch (event) {
        case WatchEvent.Commit commit -> apply(commit);
        case WatchEvent.Progress progress -> note(progress);
        case WatchEvent.SnapshotStart _ -> beginCopy();
        case WatchEvent.SnapshotEntry(var entry) ->
            copyOf(entry.storeId()).entry(toLocal(entry.key()), value(entry.value()));
        case WatchEvent.SnapshotEnd end -> endCopy(end);
      }
    }

    /** Begins a copy. The uncommitted writes of an interrupted earlier copy are dropped. */
    private void beginCopy() {
      overtaken = hasJustCopied ? overtaken + 1 : 0;
      hasJustCopied = false;
      if (overtaken == MAX_OVERTAKEN) {
        throw MirrorErrors.sourceLogTrimmed(settings.name());
      }
      enter(
          MirrorState.COPYING, "Comparing the range with its source and writing the differences.");
      copies.incrementAndGet();
      copy = null;
      beginCommit("");
    }

    private RangeCopy copyOf(String storeId) {
      if (copy == null) {
        requireConsent(new StoreId(storeId));
        var part = new MirrorPosition(new StoreId(storeId), 0, 0, false, through);
        copy = new RangeCopy(store.transactions(), settings.into(), some -> commit(part, some));
      }
      return copy;
    }

    /** Throws if the range has keys of another source, unless an operator has asked for a copy. */
    private void requireConsent(StoreId from) {
      if (resyncStarted != asked) {
        resyncStarted = asked;
        acceptedSource = from;
      }
      boolean isAccepted = asked != resyncsDone && from.equals(acceptedSource);
      if (at != null && !at.storeId().equals(from) && !isAccepted) {
        throw MirrorErrors.sourceReplaced(settings.name());
      }
    }

    private void endCopy(WatchEvent.SnapshotEnd end) {
      List<Write> rest = copyOf(end.storeId()).end();
      copy = null;
      commit(
          new MirrorPosition(new StoreId(end.storeId()), end.revision(), 0, true, through), rest);
      resyncsDone = asked;
      hasJustCopied = true;
      markCurrent(0);
    }

    private void apply(WatchEvent.Commit commit) {
      hasJustCopied = false;
      List<StoreId> origins = new ArrayList<>(commit.origins().stream().map(StoreId::new).toList());
      origins.add(through.getLast());
      if (origins.contains(self)) {
        throw MirrorErrors.cycle();
      }
      collect(commit);
      WriteSet all = new WriteSet(List.copyOf(deletedRanges), writes.toList(), Set.of());
      beginCommit("");
      long timeMs = commit.time().toEpochMilli();
      StoreId from = new StoreId(commit.storeId());
      var next = new MirrorPosition(from, commit.revision(), timeMs, true, origins);
      commit(next, all, commit.label(), Attribution.of(commit.author(), commit.message()));
      commits.incrementAndGet();
      changes.addAndGet(all.writes().size());
      markCurrent(Math.max(0, clock.millis() - timeMs));
    }

    /** Adds a part of a commit. A part that comes again after a reconnection changes nothing. */
    private void collect(WatchEvent.Commit part) {
      if (!part.position().equals(collected)) {
        beginCommit(part.position());
      }
      part.deletedRanges().forEach(range -> deletedRanges.add(toLocal(range)));
      for (WatchEvent.Change change : part.changes()) {
        writes.put(toLocal(change.key()), change.value().map(Mirror::value).orElse(null));
      }
      part.renewals().stream()
          .map(renewal -> mirrors.renewal(toLocal(renewal.key()), expiryMs(renewal.expiresAt())))
          .filter(Objects::nonNull)
          .forEach(renewed -> writes.put(renewed.key(), renewed.value()));
      if (writes.heapBytes() > MAX_COMMIT_HEAP_BYTES) {
        throw MirrorErrors.commitTooLarge(
            settings.name(), part.revision(), MAX_COMMIT_HEAP_BYTES, writes.heapBytes());
      }
    }

    private void beginCommit(String position) {
      collected = position;
      writes = new WriteMap();
      deletedRanges.clear();
    }

    private void note(WatchEvent.Progress progress) {
      hasJustCopied = false;
      markCurrent(0);
      long now = clock.millis();
      if (at != null
          && progress.revision() > at.revision()
          && now - notedMs > POSITION_UPDATE_INTERVAL_MS) {
        notedMs = now;
        StoreId from = new StoreId(progress.storeId());
        commit(new MirrorPosition(from, progress.revision(), 0, true, through), List.of());
      }
    }

    private void commit(MirrorPosition next, List<Write> changes) {
      commit(next, WriteSet.of(changes), null, null);
    }

    private void commit(
        MirrorPosition next,
        WriteSet changes,
        @Nullable String label,
        @Nullable Attribution attribution) {
      pending.add(changes, mirrors.commit(settings.name(), at, next, changes, label, attribution));
      at = next;
    }
  }

  private void markCurrent(long behindMs) {
    lagMs = behindMs;
    currentMs = clock.millis();
    if (currentMs - omissionCheckedMs > POSITION_UPDATE_INTERVAL_MS) {
      checkOmission();
    }
    enter(MirrorState.FOLLOWING, omission);
  }

  private void checkOmission() {
    omissionCheckedMs = currentMs;
    List<String> queues =
        source.queuesLeftOutOf(VarveScan.prefix(VarveKey.of(settings.prefix().array())));
    if (!queues.isEmpty()) { // a queue that is empty now is still left out
      String found = "The jobs of these queues are not mirrored: " + String.join(", ", queues);
      if (omission.isEmpty()) {
        log.warn("Mirror {} copies only keys. {}", settings.name(), found);
      }
      omission = found;
    }
  }

  /** The key under which a key of the source is stored. */
  private Key toLocal(VarveKey there) {
    byte[] from = there.bytes();
    int cut = settings.prefix().length();
    byte[] into = settings.into().array();
    byte[] key = Arrays.copyOf(into, into.length + from.length - cut);
    System.arraycopy(from, cut, key, into.length, from.length - cut);
    return Key.wrap(key);
  }

  /** The range under which keys of the source are stored; all of them are in the followed range. */
  private KeyRange toLocal(WatchEvent.DeletedRange there) {
    KeyRange all = KeyRange.prefix(settings.into());
    return new KeyRange(
        there.start() == null ? all.start() : toLocal(there.start()),
        there.end() == null || !isFollowed(there.end()) ? all.end() : toLocal(there.end()));
  }

  private boolean isFollowed(VarveKey there) {
    return Key.wrap(there.bytes()).startsWith(settings.prefix());
  }

  /** Converts a value, with all its attributes. */
  private static Value value(VarveValue from) {
    return Value.wrap(from.bytes(), from.declaredContentType().orElse(null))
        .expiringAt(expiryMs(from.expiresAt().orElse(null)));
  }

  private static long expiryMs(@Nullable Instant expiresAt) {
    return expiresAt == null ? Value.NEVER : expiresAt.toEpochMilli();
  }

  public MirrorState state() {
    if (isPaused) {
      return MirrorState.PAUSED;
    }
    return streamFailure() == null && !isReplaced() ? state : MirrorState.CONNECTING;
  }

  private boolean isReplaced() {
    return !used.equals(stores.latest());
  }

  /** Returns why the stream is disconnected and retrying, or null if it is connected. */
  private @Nullable VarveException streamFailure() {
    WatchStream events = stream;
    return events == null ? null : events.failure();
  }

  private String reason() {
    VarveException broken = streamFailure();
    if (isPaused) {
      return "The mirror was paused by an operator.";
    }
    if (broken != null) {
      return broken.problem().detail();
    }
    return isReplaced() ? STORE_REPLACED : reason;
  }

  /**
   * How far the range is behind its source, in milliseconds. If the mirror is not following at the
   * moment, or a progress report is overdue, this is the time since it was last up to date.
   */
  public long lagMs() {
    long silentMs = Math.max(0, clock.millis() - currentMs);
    if (state() != MirrorState.FOLLOWING) {
      return silentMs;
    }
    return silentMs > OVERDUE_MS ? Math.max(lagMs, silentMs) : lagMs;
  }

  /** Commits of the source that were applied since the start. */
  public long commits() {
    return commits.get();
  }

  /** Returns the number of keys that the applied commits have changed. */
  public long changes() {
    return changes.get();
  }

  /** Returns the current status; may read the disk. */
  public MirrorStatus status() {
    MirrorState now = state();
    return new MirrorStatus(
        settings,
        now,
        reason(),
        stores.latest().transactions().mirrors().position(settings.name()),
        lagMs(),
        commits(),
        changes(),
        copies.get());
  }

  /** Stops following until {@link #resume}, or until the next start. */
  public void pause() {
    isPaused = true;
    interruptStream();
  }

  /**
   * Continues from the current position, even if the mirror was blocked or this store was restored.
   * Resuming after a restore makes a commit, and can fail like any other write.
   */
  public void resume() {
    stores.transactions().mirrors().resumeAfterRestore(settings.name());
    wake();
  }

  /**
   * Compares the whole range with the source, even if the source was replaced, and writes the
   * differences. Throws in the same cases as {@link #resume}.
   */
  public void resync() {
    stores.transactions().mirrors().resumeAfterRestore(settings.name());
    resyncsRequested.incrementAndGet();
    interruptStream();
    wake();
  }

  private void wake() {
    enter(MirrorState.CONNECTING, CONNECTING);
    isPaused = false;
    LockSupport.unpark(thread);
  }

  private void interruptStream() {
    WatchStream events = stream;
    if (events != null) {
      events.close();
    }
    LockSupport.unpark(thread);
  }

  /** Stops the mirror. Applied commits stay, and the next start resumes after them. */
  @Override
  public void close() {
    isClosed = true;
    interruptStream();
    source.close();
    try {
      thread.join(RETRY);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
