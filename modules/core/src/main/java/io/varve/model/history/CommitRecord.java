package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a commit, without the values.
 *
 * @param transactionId the id of its transaction, or null if clients cannot query it
 * @param label the label given by the client, or null
 * @param attribution the author and the message of the commit, or null
 * @param deletedRanges ranges whose keys it deleted, except the keys in {@code writes}
 * @param writes the keys it wrote, each once, in no order
 * @param more whether it wrote more keys than listed
 */
public record CommitRecord(
    Revision revision,
    Instant time,
    @Nullable String transactionId,
    @Nullable String label,
    @Nullable Attribution attribution,
    List<KeyRange> deletedRanges,
    List<KeyWrite> writes,
    boolean more) {

  /**
   * A key that was written.
   *
   * @param deleted whether it was deleted, rather than put
   */
  public record KeyWrite(Key key, boolean deleted) {}
}
