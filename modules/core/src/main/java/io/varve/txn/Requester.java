package io.varve.txn;

import io.varve.model.IdempotencyRecord;
import java.util.List;

/**
 * The request on whose behalf a transaction commits.
 *
 * @param <T> the result of the transaction
 */
@FunctionalInterface
public interface Requester<T> {
  /**
   * Returns the idempotency records to store with the commit, so that a repeated request gets the
   * same response. It is called before each attempt to commit, so the revision in {@code pending}
   * is still the revision that was read. If this method throws, nothing is committed.
   */
  List<IdempotencyRecord> records(Executed<T> pending);
}
