package io.varve.backup;

import io.varve.model.StoreId;

/** Reports that the backup of a running store has records that the store did not write. */
final class ForeignContentException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception; {@code difference} is a clause that says which records. */
  ForeignContentException(StoreId storeId, String difference) {
    super(
        ("The backup of store %s has other content than this store: %s. A copy of the"
                + " store writes there too, or this store has lost commits. Restore the backup, or"
                + " restart with another varve.backup.url.")
            .formatted(storeId, difference));
  }
}
