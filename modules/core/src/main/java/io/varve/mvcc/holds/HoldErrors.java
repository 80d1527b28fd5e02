package io.varve.mvcc.holds;

import io.varve.model.HistoryErrors;
import io.varve.model.KeyRange;
import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;

/** Creates the errors of holds and tags. */
public final class HoldErrors {
  private HoldErrors() {}

  public static StoreException holdNotFound() {
    return StoreErrors.of(
        ErrorCode.HOLD_NOT_FOUND,
        "There is no hold with this id. It may have been released or have expired, or a crash has"
            + " lost its revision. Create a new one.");
  }

  /** The limit of holds is reached; {@code retryAfterMs} is the time until the first hold ends. */
  public static StoreException tooManyHolds(long limit, long retryAfterMs) {
    return LimitErrors.tooManyRequests(
        "There are " + limit + " holds, which is the limit. Release one, or try again later.",
        limit,
        retryAfterMs);
  }

  /** No tag of this name belongs to a prefix that contains all of {@code range}. */
  public static StoreException tagNotFound(String name, KeyRange range) {
    return StoreErrors.of(
        ErrorCode.TAG_NOT_FOUND,
        "There is no tag %s for %s. A tag is valid only within its prefix; varve tags lists the tags."
            .formatted(name, HistoryErrors.describe(range)));
  }
}
