package io.varve.backup;

import io.varve.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Reads the records of a backup in order, each once. Objects may overlap, because a deposed leader
 * or a repeated upload stores some records again; where they do, they must agree.
 */
record LogReader(ObjectStore objects, BackupCatalog catalog) {
  /** Objects that are downloaded ahead, each of some megabytes. */
  private static final int DOWNLOADS = 2;

  private record Downloaded(LogObject object, List<LogRecord> records) {}

  /**
   * Passes on the records after {@code from} up to {@code target}, or to the end of their chain.
   * Returns the revision of the last one, or else that of {@code from}. Throws {@code
   * BACKUP_DAMAGED}.
   */
  long replay(BackupCheckpoint from, RestoreTarget target, Consumer<LogRecord> sink) {
    Replay replay = new Replay(from.revision(), target, sink);
    try (Stream<Downloaded> downloads =
        needed(from, target).stream().gather(Gatherers.mapConcurrent(DOWNLOADS, this::download))) {
      downloads.forEachOrdered(replay::add);
    }
    return replay.last;
  }

  private Downloaded download(LogObject object) {
    return new Downloaded(object, object.read(objects, catalog.storeId()));
  }

  /**
   * The objects that may have a record of the target. A later one is not read, and may be damaged.
   */
  private List<LogObject> needed(BackupCheckpoint from, RestoreTarget target) {
    BackupCatalog.Chain chain = catalog.chainOf(from);
    long end = chain == null ? from.revision() : chain.last();
    List<LogObject> needed = new ArrayList<>();
    for (LogObject object : catalog.log()) {
      if (object.previous() >= end || !target.includes(object.previous() + 1, Long.MIN_VALUE)) {
        break;
      }
      if (!object.isHeartbeat() && object.last() > from.revision()) {
        needed.add(object);
      }
      if (!object.isHeartbeat() && !target.includes(0, object.upToMs() + 1)) {
        end = Math.min(end, object.last());
      }
    }
    return needed;
  }

  /** The progress of one replay. */
  private static final class Replay {
    private final long start;
    private final RestoreTarget target;
    private final Consumer<LogRecord> sink;

    /** The records that were passed on and that a later object may have again. */
    private final NavigableMap<Long, LogRecord> recent = new TreeMap<>();

    private long last;

    Replay(long start, RestoreTarget target, Consumer<LogRecord> sink) {
      this.start = start;
      this.last = start;
      this.target = target;
      this.sink = sink;
    }

    void add(Downloaded next) {
      long previous = next.object.previous();
      recent.headMap(previous, true).clear();
      for (LogRecord logged : next.records) {
        if (logged.revision() <= start) {
          continue;
        }
        if (!target.includes(logged.revision(), logged.timeMs())) {
          return;
        }
        LogRecord known = recent.get(logged.revision());
        if (known == null && logged.previous() == last) {
          sink.accept(logged);
          recent.put(logged.revision(), logged);
          last = logged.revision();
        } else if (known == null || !LogObject.isSame(known, logged)) {
          throw BackupErrors.forked(logged.revision(), Math.min(last, logged.previous()));
        }
      }
    }
  }
}
