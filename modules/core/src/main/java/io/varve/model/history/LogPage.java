package io.varve.model.history;

import io.varve.model.Entry;
import io.varve.model.Revision;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the commits that changed some keys.
 *
 * @param commits the commits, newest first
 * @param next the next page has the commits below this revision; null on the last page
 * @param prunedTo commits up to this revision may be missing, or may lack keys; 0 if nothing was
 *     removed
 */
public record LogPage(List<Item> commits, @Nullable Revision next, Revision prunedTo) {

  /**
   * A commit, as far as its versions are stored.
   *
   * @param attribution the author and the message, or null
   * @param writes the first of the requested keys that have a version of this commit, in order
   * @param more whether there are more such keys
   * @param keyCount how many keys the commit changed in the whole store, including those whose
   *     versions were removed since. Null for a commit that is stored without this number, and for
   *     a deleted range until it is flushed
   */
  public record Item(
      Revision revision,
      Instant time,
      @Nullable Attribution attribution,
      List<CommitRecord.KeyWrite> writes,
      boolean more,
      @Nullable Long keyCount) {}

  /** Returns the estimated heap bytes of the keys and attributions. */
  public long heapBytes() {
    long bytes = 0;
    for (Item commit : commits) {
      bytes += Attribution.estimateBytes(commit.attribution);
      bytes += commit.writes.stream().mapToLong(write -> Entry.heapBytes(write.key(), null)).sum();
    }
    return bytes;
  }
}
