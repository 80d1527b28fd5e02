package io.varve.backup;

import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.history.ClockError;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.schema.LostRevisionTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a backup for one store, as derived from the names of the backup's objects.
 * Immutable.
 *
 * @param checkpoints the complete checkpoints, the oldest first
 * @param chains the chains that {@code log} forms
 */
public record BackupCatalog(
    StoreId storeId, List<BackupCheckpoint> checkpoints, List<LogObject> log, List<Chain> chains) {

  /** The directory with an empty object for the store's newest erasure. */
  static final String ERASURES = "erasures";

  /** The directory with an empty object for each source that a start has restored. */
  static final String RESTORED = "restored";

  /** A period in which every moment can be restored. Both bounds are included. */
  public record Range(long fromRevision, Instant fromTime, long toRevision, Instant toTime) {
    @Override
    public String toString() {
      return "revisions %s to %s (%s to %s)".formatted(fromRevision, toRevision, fromTime, toTime);
    }
  }

  /**
   * Log objects without a break: they have every record after {@code previous} up to {@code last}.
   */
  record Chain(long previous, long last, long upToMs) {
    boolean continues(BackupCheckpoint checkpoint) {
      return previous <= checkpoint.revision() && checkpoint.revision() <= last;
    }

    /**
     * Returns the time up to which the chain is complete with one more object. The time of the
     * newest records counts, because an earlier object may carry the time of a wrong clock.
     */
    private long upToMsWith(LogObject object) {
      if (object.last() == last) {
        return Math.max(upToMs, object.upToMs());
      }
      return object.last() > last ? object.upToMs() : upToMs;
    }
  }

  /** The records after {@code last} up to {@code next}, whose objects are missing. */
  record Break(long last, long next) {
    String describe(StoreId storeId) {
      return "The log in the backup ends at revision %s and continues after %s: objects are missing, from %s/%s/%s-* on."
          .formatted(last, next, storeId, LogObject.DIRECTORY, ObjectNames.format(last));
    }
  }

  /** Creates a catalog. Both lists must be sorted by name. */
  BackupCatalog(StoreId storeId, List<BackupCheckpoint> checkpoints, List<LogObject> log) {
    this(storeId, List.copyOf(checkpoints), List.copyOf(log), chainsOf(log));
  }

  private static List<Chain> chainsOf(List<LogObject> log) {
    List<Chain> found = new ArrayList<>();
    for (LogObject object : log) {
      if (found.isEmpty() || object.previous() > found.getLast().last) {
        found.add(new Chain(object.previous(), object.last(), object.upToMs()));
      } else {
        Chain chain = found.removeLast();
        found.add(
            new Chain(
                chain.previous, Math.max(chain.last, object.last()), chain.upToMsWith(object)));
      }
    }
    return List.copyOf(found);
  }

  static BackupCatalog read(ObjectStore objects, StoreId storeId) {
    // In this order: the log reaches a checkpoint before its manifest is written.
    List<BackupCheckpoint> checkpoints = BackupCheckpoint.listComplete(objects, storeId);
    return new BackupCatalog(storeId, checkpoints, LogObject.list(objects, storeId, 0));
  }

  /**
   * Reads as {@link #read} does, but leaves out most of the log that is older than {@code since}.
   * That log grows without end if the server may not delete it.
   */
  static BackupCatalog readSince(ObjectStore objects, StoreId storeId, Instant since) {
    List<BackupCheckpoint> all = BackupCheckpoint.listComplete(objects, storeId);
    int first = BackupCheckpoint.firstNeeded(all, since);
    long from = first == 0 ? 0 : all.get(first - 1).revision();
    List<LogObject> log = LogObject.list(objects, storeId, from);
    boolean isEnough =
        from == 0 || (!log.isEmpty() && log.getFirst().previous() <= all.get(first).revision());
    return new BackupCatalog(storeId, all, isEnough ? log : LogObject.list(objects, storeId, 0));
  }

  /**
   * Reads the checkpoints and the end of the log again. If the known end of the log no longer
   * exists, reads the whole log listing.
   */
  BackupCatalog refresh(ObjectStore objects) {
    LogObject tail = tail();
    if (tail == null) {
      return read(objects, storeId);
    }
    List<BackupCheckpoint> complete =
        BackupCheckpoint.list(objects, storeId, BackupCheckpoint.COMPLETE);
    if (!Set.copyOf(complete).containsAll(checkpoints)) {
      complete = BackupCheckpoint.listComplete(objects, storeId);
    }
    List<LogObject> end = LogObject.list(objects, storeId, tail.previous());
    if (end.isEmpty() || end.getFirst().previous() != tail.previous()) {
      return read(objects, storeId);
    }
    long oldest = complete.isEmpty() ? 0 : complete.getFirst().revision();
    Stream<LogObject> known =
        log.stream()
            .filter(object -> object.previous() < tail.previous() && object.last() >= oldest);
    return new BackupCatalog(storeId, complete, Stream.concat(known, end.stream()).toList());
  }

  BackupCatalog with(LogObject added) {
    var longer = Stream.concat(log.stream(), Stream.of(added)).sorted(LogObject.BY_NAME);
    return new BackupCatalog(storeId, checkpoints, longer.toList());
  }

  BackupCatalog without(LogObject deleted) {
    return new BackupCatalog(
        storeId, checkpoints, log.stream().filter(object -> !object.equals(deleted)).toList());
  }

  @Nullable BackupCheckpoint newest() {
    return checkpoints.isEmpty() ? null : checkpoints.getLast();
  }

  /** The checkpoints that a restore to {@code since} or later needs, the oldest first. */
  List<BackupCheckpoint> neededSince(Instant since) {
    int first = BackupCheckpoint.firstNeeded(checkpoints, since);
    return checkpoints.subList(first, checkpoints.size());
  }

  boolean isEmpty() {
    return checkpoints.isEmpty() && log.isEmpty();
  }

  /**
   * The object with the newest record of the last chain, or else its heartbeat; null without a log.
   */
  @Nullable LogObject tail() {
    for (LogObject object : log.reversed()) {
      if (!object.isHeartbeat() && object.last() == chains.getLast().last) {
        return object;
      } else if (object.previous() < chains.getLast().previous) {
        break;
      }
    }
    return log.isEmpty() ? null : log.getLast();
  }

  /** The highest revision in the backup; 0 if it is empty. */
  long lastRevision() {
    return Math.max(
        chains.isEmpty() ? 0 : chains.getLast().last,
        checkpoints.isEmpty() ? 0 : checkpoints.getLast().revision());
  }

  /**
   * Returns the periods that can be restored, oldest first. The list is empty until the first
   * checkpoint is complete.
   */
  public List<Range> ranges() {
    List<Range> ranges = new ArrayList<>();
    for (BackupCheckpoint first : checkpoints) {
      if (ranges.isEmpty() || first.revision() > ranges.getLast().toRevision) {
        Chain chain =
            chains.stream().filter(each -> each.continues(first)).findFirst().orElse(null);
        long upToMs = Math.max(first.createdAt().toEpochMilli(), chain == null ? 0 : chain.upToMs);
        ranges.add(
            new Range(
                first.revision(),
                first.createdAt(),
                chain == null ? first.revision() : chain.last,
                Instant.ofEpochMilli(upToMs)));
      }
    }
    return ranges;
  }

  /** Reads the losses that the writer has recorded, the oldest first. */
  List<LostRevisionTable.Loss> readLosses(ObjectStore objects) {
    return Mark.LOSS
        .read(objects, storeId)
        .filter(name -> name[0] < name[1] && name[1] <= Revision.MAX_VALUE)
        .map(
            name ->
                new LostRevisionTable.Loss(
                    new LostRevisions(new Revision(name[0]), new Revision(name[1])),
                    name[2],
                    name[3]))
        .toList();
  }

  /** Reads the periods of wrong commit times that the writer has recorded. */
  List<ClockError> readClockErrors(ObjectStore objects) {
    return Mark.CLOCK_ERROR
        .read(objects, storeId)
        .map(name -> new ClockError(name[0], name[1]))
        .toList();
  }

  /** Returns the path of the mark of an erasure in this store, which has the given lineage. */
  String erasurePath(long revision, StoreId lineageId) {
    return storeId + "/" + ERASURES + "/" + ObjectNames.format(revision) + "." + lineageId;
  }

  /**
   * Reads the revision of the last erasure, if that erasure came after {@code revision}, and if
   * this store has the given lineage.
   */
  OptionalLong readLastErasureAfter(long revision, StoreId lineageId, ObjectStore objects) {
    String suffix = "." + lineageId;
    List<String> names =
        objects.list(storeId + "/" + ERASURES, ObjectNames.format(revision + 1)).keySet().stream()
            .filter(name -> name.endsWith(suffix))
            .map(name -> name.substring(0, name.length() - suffix.length()))
            .toList();
    return ObjectNames.parse(names, 1).mapToLong(name -> name[0]).max();
  }

  /** Returns the breaks in the log after {@code revision} that no writer has recorded as gaps. */
  List<Break> readBreaksAfter(long revision, ObjectStore objects) {
    Set<Long> resumed =
        Mark.GAP.read(objects, storeId).map(gap -> gap[1]).collect(Collectors.toSet());
    List<Break> breaks = new ArrayList<>();
    long last = revision;
    for (Chain chain : chains) {
      if (chain.previous > last && !resumed.contains(chain.previous)) {
        breaks.add(new Break(last, chain.previous));
      }
      last = Math.max(last, chain.last);
    }
    if (lastRevision() > last) { // the log had reached each checkpoint
      breaks.add(new Break(last, lastRevision()));
    }
    return breaks;
  }

  /** Returns a sentence for each fault that the names of the objects show. */
  List<String> readProblems(ObjectStore objects) {
    if (checkpoints.isEmpty()) {
      return List.of(
          ("Store %s cannot be restored: it has no complete checkpoint. Wait for its first upload,"
                  + " or delete its directory if the store is no longer in use.")
              .formatted(storeId));
    }
    return readBreaksAfter(checkpoints.getFirst().revision(), objects).stream()
        .map(missing -> missing.describe(storeId))
        .toList();
  }
}
