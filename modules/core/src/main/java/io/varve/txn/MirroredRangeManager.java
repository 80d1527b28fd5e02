package io.varve.txn;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.MirrorPosition;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import io.varve.model.history.Provenance;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.mirror.MirrorErrors;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.CommitRequest.Owner;
import io.varve.txn.event.PhaseTimes;
import io.varve.txn.options.TransactionLimits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Attaches and detaches the ranges of mirrors, and commits their writes and positions. Thread-safe.
 */
public final class MirroredRangeManager {
  private final MvccStore store;
  private final Committer committer;

  private final TransactionLimits limits;

  MirroredRangeManager(MvccStore store, Committer committer, TransactionLimits limits) {
    this.store = store;
    this.committer = committer;

    this.limits = limits;
  }

  /** The ranges of all mirrors, running or not. */
  public List<MirroredRange> ranges() {
    return store.metadata().mirroredRanges();
  }

  /**
   * Gives a range to a mirror, which is the only writer of the range until {@link #detach}. If the
   * mirror already has the range, nothing changes, except that the mirror starts over if the source
   * prefix has changed. Throws RANGE_IS_MIRRORED if the mirror has another range, or if this range
   * overlaps with the range of another mirror. Also throws RANGE_IS_MIRRORED if the range has keys,
   * unless {@code overwrite} allows the mirror to delete those keys.
   */
  public synchronized void attach(MirroredRange range, boolean overwrite) {
    List<MirroredRange> before = ranges();
    if (before.contains(range)) {
      return;
    }
    List<MirroredRange> after = new ArrayList<>(before);
    boolean isKnown = after.removeIf(own -> own.mirror().equals(range.mirror()));
    for (MirroredRange other : before) {
      if (other.mirror().equals(range.mirror()) && !other.prefix().equals(range.prefix())) {
        throw MirrorErrors.prefixChanged(other);
      }
      if (!other.mirror().equals(range.mirror()) && other.overlaps(range)) {
        throw MirrorErrors.overlapping(range, other);
      }
    }
    if (!overwrite && !isEmpty(range)) {
      throw MirrorErrors.notEmpty(range);
    }
    after.add(range);
    write(after, isKnown ? range.mirror() : null);
    // Checked again, now that no other writer can add keys to the range.
    if (!overwrite && !isEmpty(range)) {
      write(before, null);
      throw MirrorErrors.notEmpty(range);
    }
  }

  /**
   * Throws RANGE_IS_MIRRORED if the mirror was detached and the range has keys. The keys may have
   * been written since the detach, so an older setting does not count as consent to overwrite them.
   */
  public void requireNotDetached(MirroredRange range) {

    boolean wasAttached = store.idempotency().find(MirrorPosition.idOf(range.mirror())) != null;
    if (wasAttached && !isAttached(range.mirror()) && !isEmpty(range)) {
      throw MirrorErrors.detached(range);
    }
  }

  private boolean isEmpty(MirroredRange range) {
    try (Snapshot newest = store.snapshot()) {
      ScanOptions first = new ScanOptions(1, 1, false, true);
      return newest.scan(KeyRange.prefix(range.prefix()), first).entries().isEmpty();
    }
  }

  /** Takes the range from a mirror and forgets its position. The keys stay. */
  public synchronized void detach(String mirror) {
    List<MirroredRange> after = new ArrayList<>(ranges());
    if (after.removeIf(range -> range.mirror().equals(mirror))) {
      write(after, mirror);
    }
  }

  /** Stores the ranges, and atomically clears the position of {@code resetMirror} unless null. */
  private void write(List<MirroredRange> ranges, @Nullable String resetMirror) {
    committer.requireAdmitted();
    store.metadata().writeMirroredRanges(ranges, resetMirror);
  }

  /** The id under which {@link #origins} lists this store. */
  public StoreId lineageId() {
    return store.metadata().lineageId();
  }

  /**
   * Returns the stores that the keys of {@code range} have passed through, as lineage ids, this
   * store last. {@code mirror} is the store that wants to mirror the range. Throws
   * RANGE_IS_MIRRORED if that store is one of the origins, and RANGE_NOT_WHOLE while the range is
   * still being copied to this store.
   */
  public List<StoreId> origins(KeyRange range, StoreId mirror) {
    Set<StoreId> origins = new LinkedHashSet<>();
    MirroredRange copied = null;
    for (MirroredRange mirrored : overlapping(range)) {
      MirrorPosition position = position(mirrored.mirror());
      if (position != null) {
        origins.addAll(position.origins());
      }
      copied = position == null || !position.whole() ? mirrored : copied;
    }
    origins.add(store.metadata().lineageId());
    if (origins.contains(mirror)) {
      throw MirrorErrors.cycle();
    }
    if (copied != null) {
      throw MirrorErrors.sourceStillCopying(copied);
    }
    return List.copyOf(origins);
  }

  private List<MirroredRange> overlapping(KeyRange range) {
    return ranges().stream()
        .filter(mirrored -> range.overlaps(KeyRange.prefix(mirrored.prefix())))
        .toList();
  }

  /**
   * Throws RANGE_NOT_WHOLE while a mirror is copying keys of {@code range}. Throws REVISION_PRUNED
   * if {@code read} is older than the end of the last copy, because that revision may show a
   * partial copy.
   */
  public void requireWhole(KeyRange range, Revision read) {
    for (MirroredRange mirrored : overlapping(range)) {
      MirrorPosition position = position(mirrored.mirror());
      CommittedIdempotencyRecord whole = store.idempotency().find(wholeId(mirrored.mirror()));
      if (position == null || !position.whole() || whole == null) {
        throw MirrorErrors.notWhole(mirrored);
      }
      if (read.value() < whole.revision()) {
        throw MirrorErrors.notWholeAtRevision(mirrored, new Revision(whole.revision()));
      }
    }
  }

  /** The id of the idempotency record stored by the commit that completed a copy. */
  private static IdempotencyId wholeId(String mirror) {
    return IdempotencyId.of("varve", "whole " + mirror);
  }

  /**
   * Whether this store was restored and the mirror has not been resumed since. The pause applies to
   * every mirror name, because the restored state may predate a mirror that would overwrite the
   * restored keys.
   */
  public boolean isPausedByRestore(String mirror) {
    Revision restored = store.metadata().restoredRevision();
    if (restored == null) {
      return false;
    }
    CommittedIdempotencyRecord resumed = store.idempotency().find(resumedId(mirror));
    return resumed == null || resumed.revision() <= restored.value();
  }

  /**
   * Ends the pause of {@link #isPausedByRestore}. The end of the pause is committed, so it also
   * applies after a restart and on other leaders. Does nothing if the mirror is not paused;
   * otherwise throws the same errors as any write.
   */
  public void resumeAfterRestore(String mirror) {
    if (isPausedByRestore(mirror)) {
      var resumed = IdempotencyRecord.of(resumedId(mirror), MirrorPosition.FOREVER, new byte[0]);
      committer.commitAlone(List.of(resumed), null);
    }
  }

  private static IdempotencyId resumedId(String mirror) {
    return IdempotencyId.of("varve", "resumed " + mirror);
  }

  /**
   * Returns the position of a mirror, including commits that are not visible yet, or null if the
   * mirror has not started.
   */
  public @Nullable MirrorPosition position(String mirror) {
    CommittedIdempotencyRecord stored = store.idempotency().find(MirrorPosition.idOf(mirror));
    return stored == null ? null : MirrorPosition.of(stored.record());
  }

  /**
   * Returns the write that changes only the expiry of a mirrored key, or null if the key is missing
   * after the commits that were begun so far. The result must be passed to the next {@link
   * #commit}.
   */
  public @Nullable Write renewal(Key key, long expiresAtMs) {
    Value renewed = store.renewNewest(key, expiresAtMs);
    return renewed == null ? null : new Write(key, renewed);
  }

  /**
   * Orders a commit of a mirror together with its new position; the returned supplier waits until
   * the commit is visible. Throws TRANSACTION_CONFLICT if the mirror is no longer at {@code
   * before}, because another instance of the mirror runs under the same name, or if the mirror has
   * lost its range. Throws KEY_TOO_LARGE for a key that could not be read here; no other limit
   * applies to data from a source.
   *
   * @param changes the changes in its range; empty to move only the position
   * @param attribution the author and message of the commit in the source, or null
   */
  public Supplier<Revision> commit(
      String mirror,
      @Nullable MirrorPosition before,
      MirrorPosition after,
      WriteSet changes,
      @Nullable String label,
      @Nullable Attribution attribution) {
    changes.writes().forEach(write -> limits.check(write.key()));
    List<IdempotencyRecord> records = new ArrayList<>(2);
    records.add(after.toRecord(mirror));
    if (after.whole() && (before == null || !before.whole())) {
      records.add(IdempotencyRecord.of(wholeId(mirror), MirrorPosition.FOREVER, new byte[0]));
    }
    var provenance = new Provenance(null, label, attribution);
    var owner = new Owner(OwnedRange.mirrorOwner(mirror), () -> requireAt(mirror, before));
    return committer.order(
        new CommitRequest(changes, records, provenance, null, null, owner, PhaseTimes.NONE, null));
  }

  private void requireAt(String mirror, @Nullable MirrorPosition position) {
    if (!isAttached(mirror) || !Objects.equals(position(mirror), position)) {
      throw MirrorErrors.superseded(mirror);
    }
  }

  private boolean isAttached(String mirror) {
    return ranges().stream().anyMatch(range -> range.mirror().equals(mirror));
  }
}
