package io.varve.mvcc.index;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.capacity.HeapShare;
import io.varve.model.history.CommitRecord.KeyWrite;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionWalk;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the keys of a flushed commit without the commit log. Thread-safe. */
public record FlushedCommit(VersionTables tables, long revision) {
  /** The heap at which further keys are only counted. */
  private static final int MAX_HEAP_BYTES = HeapShare.of(32, 8 << 20);

  /**
   * The keys of the commit that were asked for.
   *
   * @param first the first of them, in order; their versions may be removed
   * @param rest a range that has the others, or null if there are none
   * @param isComplete whether as many keys were found in the whole store as the commit has changed
   */
  public record Keys(List<KeyWrite> first, @Nullable KeyRange rest, boolean isComplete) {}

  /** Reads one run of the index, or all versions while an older store has no index yet. */
  public Keys keysAmong(KeyRanges wanted) {
    var found = new Collector(wanted);
    try (IndexReader index = IndexReader.open(tables.storage())) {
      long run = index.runAfter(revision - 1);
      if (revision <= index.coveredAfter()) {
        new VersionWalk(tables, KeyRange.ALL)
            .forEach(
                version -> {
                  if (version.revision() == revision) {
                    found.add(version.key(), version.isDelete());
                  }
                });
      } else if (run != 0) {
        index.visit(
            run,
            KeyRange.ALL,
            entry -> {
              if (entry.revision() == revision) {
                found.add(entry.key(), entry.isDelete());
              }
              return true;
            });
      }
    }
    Long changed = new KeyCountTable(tables.storage()).find(revision);
    return new Keys(found.first, found.rest, changed != null && changed == found.count);
  }

  private static final class Collector {
    private final KeyRanges wanted;
    private final List<KeyWrite> first = new ArrayList<>();
    private @Nullable KeyRange rest;
    private long heapBytes;
    private long count;

    Collector(KeyRanges wanted) {
      this.wanted = wanted;
    }

    void add(Key key, boolean isDelete) {
      count++;
      if (!wanted.contains(key)) {
        return;
      }
      if (heapBytes < MAX_HEAP_BYTES) {
        first.add(new KeyWrite(key, isDelete));
        heapBytes += Entry.heapBytes(key, null);
      } else {
        rest = new KeyRange(rest == null ? key : rest.start(), key.successor());
      }
    }
  }
}
