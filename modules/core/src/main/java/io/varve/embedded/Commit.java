package io.varve.embedded;

import io.varve.feed.FeedEvent;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one commit has made within the range of a {@link Watch}. This record is
 * immutable and thread-safe.
 *
 * @param revision the revision of the commit
 * @param time the time of the commit, with a resolution of one millisecond
 * @param deletedRanges the ranges in which the commit deleted all keys; to update a copy of the
 *     data, apply these deletions before {@code changes}
 * @param changes the individual keys that the commit has put or deleted, in key order
 */
public record Commit(long revision, Instant time, List<Range> deletedRanges, List<Change> changes) {
  /** Creates an instance that holds unmodifiable copies of the two lists. */
  public Commit {
    deletedRanges = List.copyOf(deletedRanges);
    changes = List.copyOf(changes);
  }

  /**
   * The put or delete of one key.
   *
   * @param key the key
   * @param value the new value, or null if the key was deleted or has expired
   */
  public record Change(Bytes key, @Nullable Bytes value) {}

  /**
   * Returns the changes of {@code event} that lie in {@code range}. Writes that only renew the
   * expiry of a key are left out.
   */
  static Commit from(FeedEvent event, KeyRange range) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < event.size(); i++) {
      Key key = event.key(i);
      Value value = event.value(i);
      if (range.contains(key) && (value == null || !value.isRenewal())) {
        changes.add(new Change(Bytes.from(key), value == null ? null : Bytes.from(value)));
      }
    }
    changes.sort(Comparator.comparing(Change::key));
    List<Range> deleted =
        event.deletedRanges().stream()
            .filter(range::overlaps)
            .map(range::intersection)
            .map(Range::from)
            .toList();
    return new Commit(event.revision(), Instant.ofEpochMilli(event.timeMs()), deleted, changes);
  }
}
