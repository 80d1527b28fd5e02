package io.varve.mvcc.read;

import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.List;
import java.util.stream.Stream;

/** The revisions in use at one moment, each with the keys that can be read at it. Immutable. */
public record HeldRevisions(List<Held> all) {
  /** A revision in use. */
  public record Held(long revision, KeyRanges keys) {}

  /** Returns the revisions at which a key of {@code range} can be read, sorted and distinct. */
  public long[] in(KeyRange range) {
    return all.stream()
        .filter(held -> held.keys.touch(range))
        .mapToLong(Held::revision)
        .sorted()
        .distinct()
        .toArray();
  }

  /** Returns the union of the two sets of revisions. */
  public HeldRevisions plus(HeldRevisions others) {
    return new HeldRevisions(Stream.concat(all.stream(), others.all.stream()).toList());
  }
}
