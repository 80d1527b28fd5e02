package io.varve.log;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.RevisionKey;
import java.util.AbstractList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The changes of a commit. Immutable.
 *
 * @param deletedRanges ranges whose keys are deleted, except the keys that are written
 * @param writes keys that are put or deleted, each once
 * @param pending the keys of the last writes, which the commit replaces: puts under a {@link
 *     RevisionKey}, and sums
 */
public record WriteSet(List<KeyRange> deletedRanges, List<Write> writes, Set<Key> pending) {
  public static final WriteSet NONE = of(List.of());

  public WriteSet {
    deletedRanges = List.copyOf(deletedRanges);
    writes =
        writes instanceof SortedWrites || writes instanceof WithPending
            ? writes
            : List.copyOf(writes);
    pending = Set.copyOf(pending);
  }

  /** Puts and deletes of single keys. */
  public static WriteSet of(List<Write> writes) {
    return new WriteSet(List.of(), writes, Set.of());
  }

  /** Returns the changes of a transaction; {@code last} are its pending writes. */
  public static WriteSet of(List<KeyRange> deletedRanges, List<Write> writes, List<Write> last) {
    return last.isEmpty()
        ? new WriteSet(deletedRanges, writes, Set.of())
        : new WriteSet(
            deletedRanges,
            new WithPending(writes, last),
            last.stream().map(Write::key).collect(Collectors.toSet()));
  }

  /** The writes that are not pending. */
  public List<Write> named() {
    if (pending.isEmpty()) {
      return writes;
    }
    return writes instanceof WithPending all
        ? all.named
        : writes.subList(0, writes.size() - pending.size());
  }

  /** Joins two lists without unpacking a run. */
  private static final class WithPending extends AbstractList<Write> {
    private final List<Write> named;
    private final List<Write> last;

    WithPending(List<Write> named, List<Write> last) {
      this.named = named;
      this.last = last;
    }

    @Override
    public Write get(int index) {
      return index < named.size() ? named.get(index) : last.get(index - named.size());
    }

    @Override
    public int size() {
      return named.size() + last.size();
    }
  }

  public boolean isEmpty() {
    return writes.isEmpty() && deletedRanges.isEmpty();
  }

  /** Whether this set writes or deletes a key that begins with {@code prefix}. */
  public boolean touches(Key prefix) {
    return SortedWrites.near(writes, KeyRange.prefix(prefix)).stream()
            .anyMatch(write -> write.key().startsWith(prefix))
        || deletedRanges.stream().anyMatch(KeyRange.prefix(prefix)::overlaps);
  }

  public long bytes() {
    if (writes instanceof SortedWrites run) {
      return run.bytes();
    }
    long bytes = 0;
    for (int i = 0; i < writes.size(); i++) {
      bytes += writes.get(i).bytes();
    }
    return bytes;
  }
}
