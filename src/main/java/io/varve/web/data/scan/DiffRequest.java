package io.varve.web.data.scan;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.txn.ReadPoint;
import io.varve.web.http.QueryParameters;

/**
 * A request to compare two states of a range.
 *
 * @param whole the range of the whole diff
 * @param remaining the part that is left
 * @param withValues whether to return both values of each key
 * @param limit the page size of the previous page, or 0
 */
record DiffRequest(
    ReadPoint from,
    ReadPoint to,
    KeyRange whole,
    KeyRange remaining,
    boolean withValues,
    int limit,
    boolean skipsMissing) {
  static final String FROM = "from";
  static final String TO = "to";
  static final String VALUES = "values";
  static final String SKIP_MISSING = "skipMissing";

  /** Reads the request for the first page. */
  static DiffRequest first(QueryParameters query) {
    ReadPoint from = query.state(FROM);
    ReadPoint to = query.state(TO);
    if (from == null) {
      throw StoreErrors.malformed(FROM, "This parameter is required: a revision or a time.");
    }
    query.requireTimesInOrder(FROM, TO);
    KeyRange range = query.range();
    return new DiffRequest(
        from,
        to == null ? ReadPoint.STORED : to,
        range,
        range,
        query.flag(VALUES),
        0,
        query.flag(SKIP_MISSING));
  }

  /**
   * Continues the diff of a page token. A client may repeat the parameters of its first request,
   * but change only {@code limit} and {@code values}.
   */
  static DiffRequest next(QueryParameters query, PageToken token, StoreId storeId) {
    Revision from = token.diffFrom();
    if (!token.storeId().equals(storeId)) {
      throw StoreErrors.invalidPageToken(
          "This page token is from before a restore. Restart the diff without it.");
    } else if (from == null || (query.hasRange() && !query.range().equals(token.whole()))) {
      throw ScanRequest.tokenMismatch();
    }
    return new DiffRequest(
        new ReadPoint.AtRevision(from),
        new ReadPoint.AtRevision(token.revision()),
        token.whole(),
        token.remaining(),
        query.has(VALUES) ? query.flag(VALUES) : !token.keysOnly(),
        token.limit(),
        token.skipsMissing() || query.flag(SKIP_MISSING));
  }
}
