package io.varve.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An event of a {@link WatchStream}. */
public sealed interface WatchEvent {
  /** An event with a position, after which a later watch can resume. */
  sealed interface ResumePoint extends WatchEvent {
    /** The id of the store that is watched. */
    String storeId();

    /** The revision up to which everything has been delivered. */
    long revision();

    /** The position to save, and to pass to {@link Watch#after(String)} later. */
    default String position() {
      return storeId() + '-' + revision();
    }
  }

  /**
   * A committed transaction, with all of its changes in the watched range.
   *
   * @param storeId the id of the store in which it was committed
   * @param revision the revision that it created
   * @param time when it was committed
   * @param transactionId the id of the transaction; null for a write without one
   * @param label the name that the transaction was given, or null
   * @param author the principal that committed it, such as {@code token:deploy}, or null
   * @param message its {@linkplain VarveClient#withMessage message}, or null
   * @param origins the stores that it was mirrored from, the first one first; empty if it was made
   *     in this one
   * @param deletedRanges the ranges whose keys it deleted, except for those in {@code changes}
   * @param changes one for each key that was put or deleted
   * @param renewals one for each key with a value above 1 KiB of which only the expiry changed
   */
  record Commit(
      String storeId,
      long revision,
      Instant time,
      @Nullable String transactionId,
      @Nullable String label,
      @Nullable String author,
      @Nullable String message,
      List<String> origins,
      List<DeletedRange> deletedRanges,
      List<Change> changes,
      List<Renewal> renewals)
      implements ResumePoint {
    public Commit {
      origins = List.copyOf(origins);
      deletedRanges = List.copyOf(deletedRanges);
      changes = List.copyOf(changes);
      renewals = List.copyOf(renewals);
    }
  }

  /** The progress of a quiet stream: there was no other commit in the range up to this revision. */
  record Progress(String storeId, long revision) implements ResumePoint {}

  /**
   * The start of a snapshot: the entries of the range follow, up to {@link SnapshotEnd}. Discard
   * the entries of an earlier snapshot, complete or not, since keys may have been deleted since.
   */
  record SnapshotStart() implements WatchEvent {}

  /** An entry of the snapshot. Entries come in the order of their keys. */
  record SnapshotEntry(VarveEntry entry) implements WatchEvent {}

  /** The end of the snapshot. Its entries are those of this revision. */
  record SnapshotEnd(String storeId, long revision) implements ResumePoint {}

  /**
   * A range of keys that a transaction deleted together.
   *
   * @param start the first key; null for no lower bound
   * @param end where the range ends, exclusive; null for no upper bound
   */
  record DeletedRange(@Nullable VarveKey start, @Nullable VarveKey end) {
    /** Whether the range contains {@code key}. */
    public boolean contains(VarveKey key) {
      return (start == null || start.compareTo(key) <= 0)
          && (end == null || key.compareTo(end) < 0);
    }
  }

  /**
   * A transaction's change to a key.
   *
   * @param key the key
   * @param deleted whether it was deleted
   * @param written the new value; null after a delete, and in a watch without values
   * @param previous the version before; null if the key did not exist, or the watch did not ask for
   *     it
   */
  record Change(
      VarveKey key, boolean deleted, @Nullable VarveValue written, @Nullable Previous previous) {
    /** The new value; empty after a delete, and in a watch without values. */
    public Optional<VarveValue> value() {
      return Optional.ofNullable(written);
    }

    /** The size of the key and the values, in bytes. */
    long bytes() {
      VarveValue before = previous == null ? null : previous.value();
      return (long) key.array().length
          + (written == null ? 0 : written.length())
          + (before == null ? 0 : before.length());
    }
  }

  /**
   * A new version of a key that has the value of the version before, and another expiry.
   *
   * @param key the key
   * @param expiresAt when the key expires now; null if it does not
   * @param previous the version before, without its value; null if the watch did not ask for it
   */
  record Renewal(VarveKey key, @Nullable Instant expiresAt, @Nullable Previous previous) {}

  /**
   * The version of a key that a change replaced.
   *
   * @param revision the revision that wrote it; 0 if the version has been pruned and is unknown
   * @param value its value; null if it is unknown, and in a watch without values
   */
  record Previous(long revision, @Nullable VarveValue value) {}
}
