package io.varve.model.history;

import org.jspecify.annotations.Nullable;

/**
 * Where a commit comes from. Immutable.
 *
 * @param transactionId the id of the transaction, or null if clients cannot ask for it
 * @param label the client's name for the transaction, or null
 * @param attribution the author and the message of the commit, or null
 */
public record Provenance(
    @Nullable String transactionId, @Nullable String label, @Nullable Attribution attribution) {
  /** The provenance of a commit about which nothing is recorded. */
  public static final Provenance NONE = new Provenance(null, null, null);
}
