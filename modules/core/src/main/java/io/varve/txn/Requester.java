package io.varve.txn;

import io.varve.model.IdempotencyRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request on whose behalf a transaction commits.
 *
 * @param <T> the result of the transaction
 */
public interface Requester<T> {
  /**
   * Returns the idempotency records to store with the commit, so that a repeated request gets the
   * same response. It is called before each attempt to commit, so the revision in {@code pending}
   * is still the revision that was read. If this method throws, nothing is committed.
   */
  List<IdempotencyRecord> records(Executed<T> pending);

  /**
   * Returns the stand-in of the calling thread, or null if there is none (ADR 25). A stand-in is a
   * task that responds to the client while the calling thread is blocked.
   *
   * <p>With a stand-in, a lone commit writes and syncs the log on the calling thread, which is
   * faster but blocks that thread if the disk hangs. If that thread is still writing after the
   * commit timeout, the stand-in runs once on another thread, to tell the client that the outcome
   * is unknown. The commit throws the unknown outcome after the disk and the stand-in have
   * returned.
   */
  default @Nullable Runnable standIn() {
    return null;
  }
}
