package io.varve.web.data.scan;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * The position where a paged scan continues.
 *
 * @param storeId the store that was read
 * @param revision the revision that all pages show
 * @param scope where the token may be used: in the transaction with this id, with the same {@code
 *     changedSince}, or in a diff with the same {@code from}; empty for a plain scan
 * @param reverse whether the scan goes from the highest key down
 * @param whole the range of the whole scan, which the next request may repeat but not change
 * @param remaining the part of the range that has not been read yet
 * @param keysOnly whether the values are left out
 * @param limit the entries of a page, or 0 for the default
 * @param readTimeMs the time against which all pages check expiries, or 0 to show expired keys
 */
record PageToken(
    StoreId storeId,
    Revision revision,
    String scope,
    boolean reverse,
    KeyRange whole,
    KeyRange remaining,
    boolean keysOnly,
    int limit,
    long readTimeMs) {
  /** The scope of a scan outside of a transaction. */
  static final String NO_TRANSACTION = "";

  private static final String SINCE = "since ";
  private static final String DIFF = "diff ";
  private static final String SKIPPING_DIFF = "skipping diff ";

  /** The scope of a {@code changedSince} scan. A page of a plain scan would lack the deletes. */
  static String changesSince(Revision revision) {
    return SINCE + revision;
  }

  /** Returns the scope of a diff from {@code revision} to the revision of the token. */
  static String diffFrom(Revision revision, boolean skipsMissing) {
    return (skipsMissing ? SKIPPING_DIFF : DIFF) + revision;
  }

  boolean skipsMissing() {
    return scope.startsWith(SKIPPING_DIFF);
  }

  /** Returns the {@code from} of the diff, or null if this is the token of another request. */
  @Nullable Revision diffFrom() {
    return revisionAfter(skipsMissing() ? SKIPPING_DIFF : DIFF);
  }

  /** Returns the {@code changedSince} of the scan, or null if it has none. */
  @Nullable Revision changedSince() {
    return revisionAfter(SINCE);
  }

  private @Nullable Revision revisionAfter(String kind) {
    return scope.startsWith(kind)
        ? new Revision(Long.parseLong(scope.substring(kind.length())))
        : null;
  }
}
