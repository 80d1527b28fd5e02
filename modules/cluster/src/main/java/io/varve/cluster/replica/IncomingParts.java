package io.varve.cluster.replica;

import io.varve.cluster.raft.RaftEntry;
import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.log.codec.RunBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes of a large commit from the parts in the Raft log, until the commit follows.
 * Used by one thread at a time, except for {@link #isOpen}.
 *
 * <p>Parts change no store. Their commit takes effect only if all of them precede it in its term,
 * and no part of another commit has come in between. Because the rule depends only on the log, all
 * nodes decide alike, provided that none starts to read the log while {@link #isOpen}.
 */
public final class IncomingParts {
  private volatile @Nullable Collected open;

  /** The number of writes in the parts so far. */
  private int count;

  /** {@code own} has all writes if this process has sent them, and therefore needs no copy. */
  private record Collected(long term, long id, @Nullable List<Write> own, RunBuilder received) {}

  /** Whether parts wait for their commit. */
  boolean isOpen() {
    return open != null;
  }

  /**
   * Takes the next entry, and returns the whole records that take effect with it.
   *
   * @param own the writes of all parts, if this process has proposed the entry
   */
  public List<LogRecord> add(RaftEntry entry, @Nullable List<Write> own) {
    RaftEntry.Part part = entry.part();
    if (part == null) {
      return entry.records();
    }
    Collected all = open;
    if (part.offset() == 0) {
      all = new Collected(entry.term(), part.id(), own, new RunBuilder());
    } else if (all == null
        || all.term != entry.term()
        || all.id != part.id()
        || count != part.offset()) {
      clear();
      return List.of();
    }
    count = part.offset() + part.writes().size();
    if (all.own == null) {
      part.writes().forEach(all.received::add);
    }
    open = part.writes().isEmpty() ? null : all;
    if (entry.records().isEmpty()) {
      return List.of();
    }
    Commit commit = (Commit) entry.records().getFirst();
    return List.of(commit.with(all.own != null ? all.own : all.received.build()));
  }

  /** Drops the parts of another term, whose commit can no longer follow. */
  void enterTerm(long term) {
    Collected all = open;
    if (all != null && all.term != term) {
      clear();
    }
  }

  void clear() {
    open = null;
  }
}
