package io.varve.web.data.scan;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.txn.ReadPoint;
import io.varve.web.http.QueryParameters;

/**
 * A request to scan a range.
 *
 * @param point the state to read
 * @param whole the range of the whole scan
 * @param remaining the part that is left
 * @param reverse whether to scan from the highest key down
 * @param keysOnly whether to leave out the values
 */
public record ScanRequest(
    ReadPoint point, KeyRange whole, KeyRange remaining, boolean reverse, boolean keysOnly) {
  /** Reads the request for the first page. */
  static ScanRequest first(QueryParameters query) {
    KeyRange range = query.range();
    return new ScanRequest(
        query.readPoint(range), range, range, query.flag("reverse"), query.flag("keysOnly"));
  }

  /** The error for a page token that is sent with the parameters of another scan. */
  static StoreException tokenMismatch() {
    return StoreErrors.invalidPageToken(
        "This page token belongs to another scan. Repeat the parameters of that scan, or none.");
  }

  /** Whether this is a further page of a scan. */
  boolean isContinuation() {
    return !remaining.equals(whole);
  }

  /**
   * Continues the scan of a page token. A client may repeat the parameters of its first request,
   * but change only {@code limit} and {@code keysOnly}.
   */
  static ScanRequest next(QueryParameters query, PageToken token, StoreId storeId, String scope) {
    if (!token.storeId().equals(storeId)) {
      throw StoreErrors.invalidPageToken(
          "This page token is from before a restore. Restart the scan without it.");
    }
    if (!token.scope().equals(scope)) {
      throw StoreErrors.invalidPageToken(
          "This page token belongs to a request with another transaction or"
              + " changedSince. Use the same transaction and changedSince as in the first"
              + " request.");
    }
    Revision revision = query.revision();
    boolean sameScan =
        (!query.hasRange() || query.range().equals(token.whole()))
            && (!query.has("reverse") || query.flag("reverse") == token.reverse())
            && (revision == null || revision.equals(token.revision()));
    if (!sameScan) {
      throw tokenMismatch();
    }
    ReadPoint point = new ReadPoint.AtRevision(token.revision(), token.readTimeMs());
    boolean keysOnly = query.has("keysOnly") ? query.flag("keysOnly") : token.keysOnly();
    return new ScanRequest(point, token.whole(), token.remaining(), token.reverse(), keysOnly);
  }
}
