package io.varve.backup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointService;
import io.varve.clock.ClockGap;
import io.varve.log.BackupPin;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.model.history.Erasure;
import io.varve.model.io.DurableFiles;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.apache.commons.lang3.ObjectUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up the store in use: its log in small steps, and a checkpoint from time to time. The owner
 * of this object calls {@link #uploadLog} and {@link #uploadCheckpointIfDue} on separate threads,
 * so that a long checkpoint never delays the log. Neither method throws if an upload fails. The
 * failure is logged and counted, and the next call tries again. Thread-safe.
 */
public final class ContinuousBackup implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ContinuousBackup.class);

  /**
   * The longest pause between attempts at a checkpoint. The pause doubles after each failure,
   * because each failed checkpoint costs a flush.
   */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  private static final Duration MIN_PAUSE = Duration.ofMillis(500);

  /** While the disk is full, the log is no longer kept for an upload that takes this long. */
  private static final Duration LOG_STALL = Duration.ofSeconds(10);

  /** While the disk is full, a checkpoint is dropped if a file takes this long. */
  private static final Duration CHECKPOINT_STALL = Duration.ofMinutes(1);

  private final BackupSettings settings;
  private final Supplier<MvccStore> stores;
  private final Leadership leadership;
  private final BackupPin pin;
  private final InstantSource clock;
  private final Instant begunAt;
  private final BackupObjects objects;
  private final BackupCounters counters = new BackupCounters();
  private final CheckpointUploader checkpoints;
  private final Step logStep = new Step("log");
  private final Step checkpointStep = new Step("checkpoint");

  private volatile @Nullable StoreBackup current;

  /** The time since which writes are refused for lack of space, or null. */
  private volatile @Nullable Instant fullSince;

  private volatile boolean isClosed;

  /** Used by the thread of checkpoints, as is the next field. */
  private Duration pause = Duration.ZERO;

  private Instant failedAt = Instant.EPOCH;

  /** The backup of one store id. A restore starts a new backup, under a new store id. */
  private final class StoreBackup {
    final StoreId storeId;
    final LogUploader uploader;
    final BackupHealer healer;
    final RetentionSchedule retention;
    final BackedUpErasures erasures;

    /** The newest erasure that the files of the store had passed in the last round of the log. */
    volatile long erasedTo;

    /** The full listing after which the healer last ran. Used by the thread of checkpoints. */
    long healedListing;

    final Instant begunAt = clock.instant();

    /**
     * Whether this node, as the leader, has reached the bucket in its last round of uploading the
     * log.
     */
    volatile boolean isWriting;

    /** When a round last reached the bucket, or else {@link #begunAt}. */
    volatile Instant reachedAt = begunAt;

    /** When this process last completed a checkpoint. */
    volatile Instant checkpointedAt = Instant.EPOCH;

    /** Whether this process has uploaded the lines of its file RESTORED. */
    volatile boolean hasRestoredMarks;

    /** Why nothing is written any more, or null. */
    volatile @Nullable String stopReason;

    StoreBackup(StoreId storeId) {
      this.storeId = storeId;
      this.uploader =
          new LogUploader(
              objects,
              storeId,
              pin,
              counters,
              ContinuousBackup.this::keptSince,
              settings.scratchFile());
      this.healer = new BackupHealer(objects, storeId, uploader);
      this.retention =
          new RetentionSchedule(
              new BackupRetention(objects, storeId, settings.keepAge()), counters);
      this.erasures = new BackedUpErasures(objects, storeId, settings);
    }
  }

  /**
   * Creates the backup, and sends no request.
   *
   * @param stores returns the store in use; may throw {@code STORE_UNAVAILABLE}
   * @param pin the pin that the store was opened with
   */
  public ContinuousBackup(
      BackupSettings settings,
      Supplier<MvccStore> stores,
      Leadership leadership,
      BackupPin pin,
      CheckpointEngine engine,
      InstantSource clock) {
    this.settings = settings;
    this.stores = stores;
    this.leadership = leadership;
    this.pin = pin;
    this.clock = clock;
    this.objects = settings.location().connectCheckingMount(settings.knownDirectoriesFile(), clock);
    this.checkpoints =
        new CheckpointUploader(objects, engine, settings.uploadDirectory(), counters, clock);
    this.begunAt = clock.instant();
    DurableFiles.deleteTree(settings.scratchFile()); // a crash may have left it
  }

  /**
   * Uploads every commit that was acknowledged before this call, unless that fails. A follower
   * uploads no commits, but learns how far the backup reaches. Returns false after a failure.
   */
  @CanIgnoreReturnValue
  public boolean uploadLog() {
    return logStep.run(
        (store, backup) -> {
          boolean isWriting = false;
          try {
            if (store.state() == StoreState.FOLLOWING) {
              backup.uploader.refresh();
            } else {
              isWriting = backup.uploader.upload(store, leadership);
            }
            backup.reachedAt = clock.instant();
          } finally {
            backup.isWriting = isWriting;
          }
          refreshErasures(store, backup);
          // Only the node that has restored has the marks, and it may never lead. It waits for a
          // checkpoint, because a first write would accept a directory that is not mounted.
          if (!backup.hasRestoredMarks && !backup.uploader.catalog().checkpoints().isEmpty()) {
            uploadRestoredMarks(backup);
          }
        });
  }

  private void refreshErasures(MvccStore store, StoreBackup backup) {
    backup.erasures.refresh(store.eraser().newest(), backup.uploader, keptSince());
    backup.erasedTo = store.eraser().erasedTo();
  }

  /**
   * Uploads a checkpoint if the newest checkpoint is too old, is damaged, or is not continued by
   * the log. Then applies the retention, if that is due. After each full listing of the log, this
   * method first heals the backup. If nothing is due, the call does no work. Called by one thread
   * at a time.
   */
  public void uploadCheckpointIfDue() {
    StoreBackup backup = current;
    Instant now = clock.instant();
    boolean isPaused = !now.isBefore(failedAt) && now.isBefore(failedAt.plus(pause));
    if (backup == null
        || !backup.isWriting
        || isPaused
        || !(isDue(backup, now) || isHealingDue(backup) || isRetentionDue(backup))) {
      return;
    }
    if (checkpointStep.run(this::healAndUploadCheckpoint)) {
      pause = Duration.ZERO;
    } else {
      pause = Collections.min(List.of(pause.multipliedBy(2).plus(MIN_PAUSE), MAX_PAUSE));
      failedAt = clock.instant();
    }
  }

  private boolean isDue(StoreBackup backup, Instant now) {
    BackupCatalog catalog = backup.uploader.catalog();
    if (catalog.checkpoints().isEmpty() || catalog.chains().isEmpty()) {
      return true;
    }
    BackupCheckpoint newest = catalog.checkpoints().getLast();
    Duration interval =
        backup.erasures.predates(newest, backup.erasedTo)
            ? settings.intervalAfterErasure()
            : settings.interval();
    return !catalog.chains().getLast().continues(newest)
        || backup.healer.isUnusable(newest)
        || (fullSince == null && backup.uploader.hasOtherKey(newest))
        || (fullSince == null
            && isOver(interval, newest.createdAt(), now)
            && isOver(interval, backup.checkpointedAt, now));
  }

  /**
   * Whether the interval since the last checkpoint has passed. A checkpoint time in the future
   * comes from a wrong clock, and must not postpone checkpoints.
   */
  private static boolean isOver(Duration interval, Instant since, Instant now) {
    return Duration.between(since, now).abs().compareTo(interval) >= 0;
  }

  private Instant keptSince() {
    return Instant.ofEpochMilli(
        ClockGap.of(clock).ago(settings.keepAge().toMillis(), clock.millis()));
  }

  /** Returns the time by which the retention goes, which leaves out a gap that is in doubt. */
  private Instant retentionTime() {
    return keptSince().plus(settings.keepAge());
  }

  private boolean isRetentionDue(StoreBackup backup) {
    return backup.retention.isDue(backup.uploader.catalog(), retentionTime());
  }

  private static boolean isHealingDue(StoreBackup backup) {
    return backup.uploader.fullListings() != backup.healedListing;
  }

  private void healAndUploadCheckpoint(MvccStore store, StoreBackup backup)
      throws InterruptedException {
    if (!backup.isWriting) {
      // A restore has replaced the store, and no log would continue a checkpoint of it yet.
      return;
    }
    backup.uploader.requireKeys(); // the keyset may have changed since the last round of the log
    if (isHealingDue(backup)) {
      // A pass that fails is repeated after the next listing, so that it cannot hold up
      // checkpoints.
      backup.healedListing = backup.uploader.fullListings();
      backup.healer.heal(store.logExport(), clock.instant(), keptSince());
    }
    if (store.state() == StoreState.OPEN && isDue(backup, clock.instant())) {
      uploadCheckpoint(store, backup);
    }
    if (isRetentionDue(backup)) {
      // A store that has stopped may depend on the earlier moments of its backup.
      backup.retention.run(
          retentionTime(), () -> store.state() == StoreState.OPEN && isLeader(store));
      backup.uploader.refresh();
      refreshErasures(store, backup);
    }
  }

  /**
   * Lets a start on an empty disk tell that its {@code varve.restore} was left over. A follower may
   * upload the marks too, because they are empty objects that say nothing about the log.
   */
  private void uploadRestoredMarks(StoreBackup backup) {
    for (String mark : CheckpointService.restoredMarks(settings.dataDirectory())) {
      objects.create(
          backup.storeId + "/" + BackupCatalog.RESTORED + "/" + mark, ObjectStore.Content.EMPTY);
    }
    backup.hasRestoredMarks = true;
  }

  private void uploadCheckpoint(MvccStore store, StoreBackup backup) throws InterruptedException {
    uploadRestoredMarks(backup);
    // The log goes first, so that it reaches every complete checkpoint, and shows other content.
    BackupCheckpoint uploaded =
        checkpoints.upload(
            store,
            backup.healer.damagedFiles(),
            () -> backup.stopReason == null && backup.uploader.upload(store, leadership));
    if (uploaded != null) {
      backup.checkpointedAt = clock.instant();
      backup.uploader.refresh();
      backup.retention.request();
    }
  }

  private boolean isLeader(MvccStore store) {
    try {
      return leadership.confirm(store);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized StoreBackup backupOf(MvccStore store) {
    StoreBackup backup = current;
    if (backup == null || !backup.storeId.equals(store.storeId())) {
      backup = new StoreBackup(store.storeId());
      current = backup;
    }
    return backup;
  }

  private interface Work {
    void run(MvccStore store, StoreBackup backup) throws InterruptedException;
  }

  /** A kind of upload. Its failures are logged when they begin, change and end. */
  private final class Step {
    private final String name;
    private volatile @Nullable String failure;

    Step(String name) {
      this.name = name;
    }

    /** Returns whether the work was done. */
    boolean run(Work work) {
      MvccStore store;
      try {
        store = stores.get();
      } catch (StoreException _) {
        return false; // it is being reopened or replaced
      }
      StoreBackup backup = backupOf(store);
      if (isClosed || backup.stopReason != null) {
        return false;
      }
      try {
        work.run(store, backup);
        if (failure != null) {
          failure = null;
          log.info("The backup of the {} works again", name);
        }
        return true;
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException e) {
        if (!isClosed && store.state() != StoreState.CLOSED) {
          failed(e, backup);
        }
      }
      return false;
    }

    private void failed(RuntimeException e, StoreBackup backup) {
      counters.failures.increment();
      if (e instanceof ForeignContentException) {
        backup.stopReason = e.getMessage();
        log.error("The backup has stopped. {}", e.getMessage());
      } else if (!(e instanceof StoreException ours)) {
        failure =
            "The upload failed with "
                + e.getClass().getSimpleName()
                + "; see the log of the server.";
        log.error("The backup of the {} failed unexpectedly; retrying", name, e);

      } else if (!ours.detail().equals(failure)) {
        failure = ours.detail();
        log.warn("The backup of the {} failed; retrying. {}", name, ours.getMessage());
      }
    }
  }

  /**
   * Tells the backup the state of the disk, so that the backup gives up disk space that the store
   * needs. The backup keeps the space if its uploads are about to free that space anyway, because a
   * full disk is no reason to lose commits. Called often, by one thread at a time.
   *
   * @param isShort whether space is short; the log is then kept only while its uploads succeed
   * @param isFull whether writes are refused for lack of space; the checkpoint that is being
   *     uploaded is then dropped, and a new checkpoint is created only if the current state cannot
   *     be restored without it
   */
  public void setDiskState(boolean isShort, boolean isFull) {
    Instant now = clock.instant();
    Instant before = fullSince;
    Instant since = before == null ? now : before;
    fullSince = isFull ? since : null;
    StoreBackup backup = current;
    boolean keepsUp =
        backup != null
            && backup.isWriting
            && backup.stopReason == null
            && !(isFull && isOlder(since, LOG_STALL) && isOlder(backup.reachedAt, LOG_STALL));
    pin.setSuspended((isShort || isFull) && !keepsUp);
    if (isFull && (before == null || checkpoints.isStalled(CHECKPOINT_STALL))) {
      checkpoints.drop();
    }
  }

  private boolean isOlder(Instant time, Duration age) {
    return Duration.between(time, clock.instant()).compareTo(age) > 0;
  }

  /**
   * Uploads the log, and returns whether the backup can then restore every commit that was
   * acknowledged before this call. For a failed store, every durable commit counts instead. Returns
   * false while a checkpoint that the restore needs is still being uploaded. Throws {@code
   * BACKUP_UNAVAILABLE} if the backup is incomplete because uploads fail.
   */
  public boolean catchUp() {
    MvccStore store = stores.get();
    long newest =
        store.state() == StoreState.OPEN ? store.visible().value() : store.logExport().newest();
    uploadLog();
    List<BackupCatalog.Range> ranges = backupOf(store).uploader.catalog().ranges();
    boolean isComplete = !ranges.isEmpty() && ranges.getLast().toRevision() >= newest;
    String error = error();
    if (!isComplete && error != null) {
      throw BackupErrors.incomplete(newest, error);
    }
    return isComplete;
  }

  /**
   * Downloads the objects that a restore of the open store's newest state needs, and returns
   * whether these objects are intact. Throws {@code BACKUP_UNAVAILABLE}.
   */
  public boolean isIntact() {
    BackupCatalog catalog = BackupCatalog.readSince(objects, stores.get().storeId(), keptSince());
    return new BackupVerifier(objects, _ -> {}).restoresNewest(catalog);
  }

  /** Returns the parts of the backup that may have the data of an erasure. Sends no request. */
  public List<Erasure.Obstacle> obstaclesTo(Erasure erasure) {
    StoreBackup backup = current;
    if (backup == null || !backup.storeId.equals(stores.get().storeId())) {
      return List.of(BackedUpErasures.unread());
    }
    String error = error();
    return backup.erasures.obstacles(
        erasure, error == null ? retentionError() : error, clock.instant());
  }

  public BackupLocation location() {
    return settings.location();
  }

  public BackupCounters counters() {
    return counters;
  }

  /**
   * The age of the newest moment that is known to be restorable. If there is no such moment, the
   * result is how long this store has been in use.
   */
  public Duration age() {
    StoreBackup backup = current;
    List<BackupCatalog.Range> ranges =
        backup == null ? List.of() : backup.uploader.catalog().ranges();
    if (backup == null || ranges.isEmpty()) {
      return ageOf(null, backup);
    }
    // A quiet store does not write a heartbeat in each round if it cannot delete them.
    boolean isComplete = ranges.getLast().toRevision() == backup.uploader.catalog().lastRevision();
    Instant checked = isComplete ? backup.uploader.completeUpTo() : Instant.MIN;
    return ageOf(Collections.max(List.of(ranges.getLast().toTime(), checked)), backup);
  }

  /**
   * The age of the newest complete checkpoint. If there is no checkpoint, the result is how long
   * this store has been in use, as for {@link #age}.
   */
  public Duration checkpointAge() {
    StoreBackup backup = current;
    BackupCheckpoint newest = backup == null ? null : backup.uploader.catalog().newest();
    return ageOf(newest == null ? null : newest.createdAt(), backup);
  }

  private Duration ageOf(@Nullable Instant moment, @Nullable StoreBackup backup) {
    Instant since = backup == null ? begunAt : backup.begunAt;
    Instant newest = moment == null ? since : moment;
    if (backup != null && backup.reachedAt.isBefore(newest)) {
      newest = backup.reachedAt; // a clock was ahead, which must not hide an outage
    }
    Duration age = Duration.between(newest, clock.instant());
    return age.isNegative() ? Duration.ZERO : age;
  }

  /** Whether the backup has found other content under the id of this store, and writes no more. */
  public boolean isStopped() {
    StoreBackup backup = current;
    return backup != null && backup.stopReason != null;
  }

  /** Why the backup has stopped or its last attempt has failed, with a remedy; otherwise null. */
  public @Nullable String error() {
    StoreBackup backup = current;
    return backup == null
        ? null
        : ObjectUtils.firstNonNull(
            backup.stopReason, logStep.failure, backup.isWriting ? checkpointStep.failure : null);
  }

  /** Why this node keeps failing to delete old objects, with a remedy; otherwise null. */
  public @Nullable String retentionError() {
    StoreBackup backup = current;
    return backup != null && backup.isWriting ? backup.retention.error() : null;
  }

  /** Ends running uploads, and deletes their checkpoint. */
  @Override
  public void close() {
    isClosed = true;
    objects.close();
    checkpoints.drop();
  }
}
