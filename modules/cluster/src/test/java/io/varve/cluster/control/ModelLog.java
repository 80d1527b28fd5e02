package io.varve.cluster.control;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable Raft log, named by its last entry. Logs with the same beginning share those entries.
 */
final class ModelLog {
  static final ModelLog EMPTY = new ModelLog(null, 0, new Members(List.of(), List.of(), null), -1);

  final long index;
  final long term;
  final Members members;
  final long membersIndex;
  private final @Nullable ModelLog previous;

  /** A configuration. It counts its majorities itself, to be independent of the tested code. */
  record Members(List<String> current, List<String> old, @Nullable String founder) {
    boolean agree(Predicate<String> vote) {
      return most(current, vote) && (old.isEmpty() || most(old, vote));
    }

    private static boolean most(List<String> voters, Predicate<String> vote) {
      int balance = 0;
      for (String voter : voters) {
        balance += vote.test(voter) ? 1 : -1;
      }
      return balance > 0;
    }

    List<String> voters() {
      return old.size() > current.size() ? old : current;
    }

    Members settled() {
      return new Members(current, List.of(), founder);
    }
  }

  private ModelLog(@Nullable ModelLog previous, long term, Members members, long membersIndex) {
    this.previous = previous;
    this.index = previous == null ? -1 : previous.index + 1;
    this.term = term;
    this.members = members;
    this.membersIndex = membersIndex;
  }

  ModelLog append(long entryTerm) {
    return new ModelLog(this, entryTerm, members, membersIndex);
  }

  ModelLog append(long entryTerm, Members changed) {
    return new ModelLog(this, entryTerm, changed, index + 1);
  }

  ModelLog upTo(long lastIndex) {
    ModelLog prefix = this;
    while (prefix.index > lastIndex && prefix.previous != null) {
      prefix = prefix.previous;
    }
    return prefix;
  }

  boolean startsWith(ModelLog prefix) {
    return upTo(prefix.index).equals(prefix);
  }

  boolean isBehind(ModelLog other) {
    return term < other.term || (term == other.term && index < other.index);
  }
}
