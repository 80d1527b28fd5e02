package io.varve.backup;

import io.varve.model.StoreId;
import io.varve.model.history.Erasure;
import io.varve.model.history.Erasure.Obstacle;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells which erasures wait for the continuous backup, and until when. The answers come from the
 * last {@link #refresh}, so that no request waits for the bucket. Thread-safe.
 */
final class BackedUpErasures {
  private final ObjectStore objects;
  private final StoreId storeId;
  private final BackupSettings settings;

  /** Written under the lock, read without it. Null before the first refresh. */
  private volatile @Nullable Findings findings;

  /**
   * The revisions up to which the parts of the backup have no erased data.
   *
   * @param own the revision for all objects of this store
   * @param checkpoints the revision for each kept checkpoint of this store, the oldest first
   * @param others the revision for each other store at the location
   * @param fullListings how often the log had been listed in full
   */
  private record Findings(
      long own,
      Map<BackupCheckpoint, Long> checkpoints,
      Map<StoreId, Long> others,
      long fullListings) {
    boolean isClean(long erasure) {
      return own >= erasure && others.values().stream().allMatch(other -> other >= erasure);
    }
  }

  BackedUpErasures(ObjectStore objects, StoreId storeId, BackupSettings settings) {
    this.objects = objects;
    this.storeId = storeId;
    this.settings = settings;
  }

  /**
   * Reads the backup if the erasure {@code newest} waits for it, and after each full listing of the
   * log. Throws {@code BACKUP_UNAVAILABLE}.
   */
  synchronized void refresh(long newest, LogUploader uploader, Instant keptSince) {
    Findings known = findings;
    long fullListings = uploader.fullListings();
    if (newest == 0
        || (known != null && known.isClean(newest) && known.fullListings == fullListings)) {
      return;
    }
    Map<StoreId, Long> others = new LinkedHashMap<>();
    for (StoreId other : BackupLocation.storeIds(objects).toList()) {
      if (!other.equals(storeId)) {
        long mark = Mark.readErasedTo(objects, other);
        others.put(other, mark > newest ? 0 : mark); // a higher mark is of another history
      }
    }
    Map<BackupCheckpoint, Long> checkpoints = new LinkedHashMap<>();
    for (BackupCheckpoint kept : uploader.catalog().neededSince(keptSince)) {
      Long cached = known == null ? null : known.checkpoints.get(kept);
      checkpoints.put(kept, cached == null ? readErasedTo(kept) : cached);
    }
    findings = new Findings(Mark.readErasedTo(objects, storeId), checkpoints, others, fullListings);
  }

  private long readErasedTo(BackupCheckpoint checkpoint) {
    return BackupErrors.unlessDamaged(() -> BackupManifest.readEither(objects, storeId, checkpoint))
        .map(BackupManifest::erasedTo)
        .orElse(0L); // a damaged checkpoint may have anything
  }

  /** Whether a checkpoint is known to be older than the end of the erasure {@code revision}. */
  boolean predates(BackupCheckpoint checkpoint, long revision) {
    Findings known = findings;
    return known != null && known.checkpoints.getOrDefault(checkpoint, revision) < revision;
  }

  /**
   * Returns the parts of the backup that may still have the data of an erasure.
   *
   * @param failure why the backup cannot drop old objects at present, or null
   */
  List<Obstacle> obstacles(Erasure erasure, @Nullable String failure, Instant now) {
    Findings known = findings;
    if (known == null) {
      return List.of(failure == null ? unread() : failing(failure));
    }
    List<Obstacle> obstacles = new ArrayList<>();
    if (known.own < erasure.revision()) {
      obstacles.add(failure == null ? kept(end(known, erasure, now), now) : failing(failure));
    }
    for (var other : known.others.entrySet()) {
      if (other.getValue() < erasure.revision()) {
        obstacles.add(ofOtherStore(other.getKey()));
      }
    }
    return List.copyOf(obstacles);
  }

  /** A checkpoint stays until its successor is as old as {@code keepAge}. */
  private Instant end(Findings known, Erasure erasure, Instant now) {
    Instant successor = null;
    for (BackupCheckpoint checkpoint : List.copyOf(known.checkpoints.keySet()).reversed()) {
      if (predates(checkpoint, erasure.revision())) {
        Instant next = checkpoint.createdAt().plus(settings.intervalAfterErasure());
        return (successor == null ? Collections.max(List.of(now, next)) : successor)
            .plus(settings.keepAge());
      }
      successor = checkpoint.createdAt();
    }
    return now;
  }

  /** The obstacle of a backup that was not read since the store has had an erasure. */
  static Obstacle unread() {
    return obstacle(null, "The continuous backup may have the data, and is being checked.");
  }

  private Obstacle kept(Instant end, Instant now) {
    if (!end.isAfter(now)) {
      return obstacle(
          null, "The continuous backup is replacing the objects that may have the data.");
    }
    return obstacle(
        storeId.text(),
        ("The continuous backup at %s keeps the data until about %s. To remove the data now,"
                + " restart the server (in a cluster, each node) with varve.backup.keep-age=0s,"
                + " and undo that setting when the erasure is done. The backup then loses all"
                + " earlier moments.")
            .formatted(settings.location(), end.truncatedTo(ChronoUnit.SECONDS)));
  }

  private Obstacle failing(String failure) {
    return obstacle(
        storeId.text(),
        "The continuous backup may keep the data for as long as it fails. " + failure);
  }

  private Obstacle ofOtherStore(StoreId other) {
    return obstacle(
        other.text(),
        ("The backup of the earlier store %s may have the data, and never expires. When you no"
                + " longer need that backup, delete %s.")
            .formatted(other, settings.location().ofStore(other)));
  }

  private static Obstacle obstacle(@Nullable String storeId, String detail) {
    return new Obstacle(Obstacle.Kind.BACKUP, storeId, detail);
  }
}
