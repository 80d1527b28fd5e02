package io.varve.mvcc;

import io.varve.log.BackupPin;
import io.varve.log.CommitLog;
import io.varve.log.LogRetention;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.history.Erasure;
import io.varve.model.history.Hold;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.erasure.ErasureLedger;
import io.varve.mvcc.erasure.ErasureSurvey;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Orders erasures, and removes the erased versions from the database and the commit log of one
 * store. Thread-safe; one thread at a time calls {@link #advance}. See docs/internals/storage.md.
 */
public final class Eraser {
  /*
   * The steps, for all erasures that are due together:
   *
   *   1. remove the versions, as a prune does; snapshots may hold some back
   *   2. seal the log: from here on no reader can copy the values into a stored response
   *   3. redact the stored responses, and compact, so that no SST file or WAL has the old rows
   *   4. trim the log up to the seal, once the backup has it
   *   5. wait until the replaced files are gone, and store the progress
   *
   * Only the last step is stored. After a restart all steps are repeated, which does no harm.
   */

  /** How long an order waits for short transactions, whose responses may quote the old values. */
  private static final Duration READER_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration READER_POLL_INTERVAL = Duration.ofMillis(5);

  private final MvccStore store;
  private final StoreParts parts;

  /**
   * For each erasure that is delayed by open snapshots, the revisions that were in use when the
   * erasure was last attempted.
   */
  private final Map<Erasure, Set<HeldRevisions.Held>> heldBack = new HashMap<>();

  /** The erasures that have passed all steps, while an earlier erasure has not. */
  private final Set<Erasure> purged = new HashSet<>();

  private @Nullable Purge running;

  /** Removes the values of some keys from the content of an idempotency record. */
  public interface Redaction {
    /**
     * Returns content of the same length without the values of these keys, or {@code content}
     * itself if it contains no such value.
     */
    byte[] apply(byte[] content, KeyRanges keys);
  }

  /**
   * Erasures that have passed step 3. The log must still be trimmed up to {@code sealed}, and
   * {@code files} must still be deleted.
   */
  private record Purge(List<Erasure> erasures, long sealed, Set<String> files) {}

  Eraser(MvccStore store) {
    this.store = store;
    this.parts = store.parts;
  }

  /**
   * Orders the erasure of all versions in {@code range} that are superseded now, and returns the
   * erasure once the order is durable. Scans the range, and takes it from the tags that keep such a
   * version. Throws the same errors as a commit, and {@code STORE_UNAVAILABLE} on a follower.
   */
  public Erasure.Ordered order(KeyRange range) {
    store.commits().requireWritable();
    long upTo = store.visible().value();
    long deadlineNanos = System.nanoTime() + READER_TIMEOUT.toNanos();
    while (parts.registry.oldestReader() < upTo && System.nanoTime() - deadlineNanos < 0) {
      LockSupport.parkNanos(READER_POLL_INTERVAL.toNanos());
    }
    var _ = store.flush();
    return store.tags().betweenChanges(() -> orderFlushed(range, upTo));
  }

  private Erasure.Ordered orderFlushed(KeyRange range, long upTo) {
    var survey = new ErasureSurvey(parts.tables, range, upTo, store.tags().list());
    parts.holds.replace(
        survey.affected().stream().map(tag -> tag.without(KeyRanges.of(range))).toList());
    long revision = parts.retention.orderErasure(range, upTo);
    return survey.resultOf(
        list().stream().filter(erasure -> erasure.revision() == revision).findAny().orElseThrow());
  }

  /** The revision of the newest erasure; 0 if there is none. Reads nothing. */
  public long newest() {
    return parts.erasures.newest();
  }

  /** Returns the unfinished and the last finished erasures, the oldest first. May flush. */
  public List<Erasure> list() {
    if (newest() > parts.maintenance.flushed()) {
      var _ = store.flush();
    }
    long flushed = parts.maintenance.flushed();
    return parts.erasures.list().stream().filter(erasure -> erasure.revision() <= flushed).toList();
  }

  /**
   * Returns the revision up to which all erasures are complete, so that neither the database nor
   * the commit log has a copy of the erased values.
   */
  public long erasedTo() {
    // The database may be a copy from another node, beside an older log.
    return Math.min(parts.erasures.erasedTo(), parts.log.bounds().base());
  }

  /** Returns the erasures that are not complete, the oldest first. May flush. */
  List<Erasure> pending() {
    long erasedTo = erasedTo();
    return list().stream().filter(erasure -> erasure.revision() > erasedTo).toList();
  }

  /**
   * Takes every step that is possible now, which may take long. Returns the obstacles that the
   * remaining steps wait for.
   */
  public List<Erasure.Obstacle> advance(Redaction redaction) {
    List<Erasure> pending = pending();
    Purge purge = running;
    if (purge == null) {
      List<Erasure> removed =
          pending.stream()
              .filter(erasure -> !purged.contains(erasure) && removeVersions(erasure))
              .toList();
      purge = removed.isEmpty() ? null : rewriteFiles(removed, redaction);
    }
    Erasure.Obstacle waiting = purge == null ? null : deleteFiles(purge);
    running = waiting == null ? null : purge;
    if (purge != null && waiting == null) {
      purged.addAll(purge.erasures);
    }
    List<Erasure> finished = pending.stream().takeWhile(purged::contains).toList();
    if (!finished.isEmpty()) {
      parts.erasures.finish(finished.getLast().revision());
      finished.forEach(purged::remove);
    }
    return Stream.concat(
            heldBack.keySet().stream().flatMap(this::holders), Stream.ofNullable(waiting))
        .distinct()
        .toList();
  }

  /**
   * Takes only the first step of the pending erasures, after which no read returns their values.
   */
  void removePendingVersions() {
    long erasedTo = parts.erasures.erasedTo();
    for (Erasure erasure : list()) {
      if (erasure.revision() > erasedTo) {
        var _ = removeVersions(erasure);
      }
    }
  }

  /**
   * Removes the versions that an erasure covers. If open snapshots have prevented a complete
   * removal, the range is scanned again only after one of those snapshots has ended.
   */
  private boolean removeVersions(Erasure erasure) {
    Set<HeldRevisions.Held> held = parts.registry.held().below(erasure.upTo(), erasure.range());
    if (!held.isEmpty() && held.equals(heldBack.get(erasure))) {
      return false;
    }
    boolean isRemoved = parts.maintenance.erase(erasure, new ErasureLedger(parts.storage));
    if (isRemoved) {
      heldBack.remove(erasure);
    } else {
      heldBack.put(erasure, held);
    }
    return isRemoved;
  }

  private Stream<Erasure.Obstacle> holders(Erasure erasure) {
    List<Erasure.Obstacle> holds =
        store.holds().list().stream()
            .filter(
                hold ->
                    hold.revision().value() < erasure.upTo()
                        && hold.exactKeys().touch(erasure.range()))
            .map(Eraser::obstacleOf)
            .toList();
    String reader =
        "An open transaction or scan still reads an older revision. That reader ends at"
            + " its timeout, at the latest.";
    return holds.isEmpty()
        ? Stream.of(new Erasure.Obstacle(Erasure.Obstacle.Kind.READER, null, reader))
        : holds.stream();
  }

  private static Erasure.Obstacle obstacleOf(Hold hold) {
    return new Erasure.Obstacle(
        Erasure.Obstacle.Kind.HOLD,
        hold.id(),
        "Hold %s keeps revision %s until %s. To release it, run varve hold rm %s."
            .formatted(hold.id(), hold.revision(), hold.expiresAt(), hold.id()));
  }

  private Purge rewriteFiles(List<Erasure> erasures, Redaction redaction) {
    // Puts each ordered record into a file of the log, and each response into a row.
    var _ = store.flush();
    long sealed = parts.log.local().seal();
    KeyRanges keys = KeyRanges.of(erasures.stream().map(Erasure::range).toList());
    store.idempotency().redact(content -> redaction.apply(content, keys));
    for (KeyRange range : keys.ranges()) {
      VersionTables.compact(parts.storage, range);
    }
    parts.storage.compact(
        ColumnFamily.CURRENT, CoordinationTable.lowerBound(), CoordinationTable.upperBound());
    parts.storage.compact(
        ColumnFamily.VERSIONS, VersionedKeyCodec.SAFE_POINTS, VersionedKeyCodec.SAFE_POINTS);
    parts.storage.compact(ColumnFamily.META);
    return new Purge(erasures, sealed, new HashSet<>(parts.storage.unlistedFiles()));
  }

  /**
   * Deletes the replaced files. Returns the obstacle that keeps a replaced file on the disk, or
   * null if all files are deleted.
   */
  private Erasure.@Nullable Obstacle deleteFiles(Purge purge) {
    BackupPin backup = parts.settings.logs().backup();
    if (backup != null && !backup.isUploaded(store.storeId(), purge.sealed)) {
      return new Erasure.Obstacle(
          Erasure.Obstacle.Kind.BACKUP,
          null,
          "The commit log stays until the continuous backup has revision %s. If that takes long, see varve backup list."
              .formatted(purge.sealed));
    }
    if (parts.maintenance.flushed() < purge.sealed) {
      var _ = store.flush();
    }
    CommitLog log = parts.log.local();
    log.trimBelow(Math.min(purge.sealed, parts.maintenance.flushed()), LogRetention.NOTHING);
    store.commitReader().withhold(Math.min(purge.sealed, log.bounds().base()));
    purge.files.retainAll(parts.storage.unlistedFiles());
    return log.bounds().base() < purge.sealed || log.hasTrimmedFiles() || !purge.files.isEmpty()
        ? Erasure.Obstacle.work(
            "Replaced files are being deleted. A scan or a watch may still be reading such"
                + " a file.")
        : null;
  }
}
