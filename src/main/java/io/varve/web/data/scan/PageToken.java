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
 * @param scope where it may be used: in the transaction of this id, with the same {@code
 *     changedSince}, in a diff with the same {@code from}, or with none of them if empty
 * @param reverse whether the scan goes from the highest key down
 * @param whole the range of the whole scan, which the next request may repeat but not change
 * @param remaining what is left of it
 * @param keysOnly whether the values are left out
 * @param limit the entries of a page, or 0 for the default
 * @param readTimeMs the time at which all pages judge expiries, or 0 to show expired keys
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
  /** The scope of what is read outside of transactions. */
  static final String NO_TRANSACTION = "";

  private static final String SINCE = "since ";
  private static final String DIFF = "diff ";

  /**
   * The scope of changes after a revision. A page without {@code changedSince} would lack deletes.
   */
  static String changesSince(Revision revision) {
    return SINCE + revision;
  }

  /** The scope of a diff from a revision to that of the token. */
  static String diffFrom(Revision revision) {
    return DIFF + revision;
  }

  /** Returns the {@code from} of the diff, or null if this is the token of another request. */
  @Nullable Revision diffFrom() {
    return revisionAfter(DIFF);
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
