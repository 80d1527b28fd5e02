package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Entry;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.ChangePage;
import io.varve.model.history.TagName;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.web.data.EntryJson;
import io.varve.web.http.QueryParameters;
import io.varve.web.limits.WebLimits;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads ranges page by page, in the store or inside of a transaction. */
@Component
public record EntryPageReader(
    PageTokenCodec tokens, MvccTransactionManager transactions, WebLimits limits) {
  static final String CHANGED_SINCE = "changedSince";

  /**
   * Reads the scan that a request asks for; its page token must belong to {@code scope}. Throws
   * FORBIDDEN even with a page token, because grants may have changed since the token was issued.
   */
  public ScanRequest scan(ApiCall call, String scope) {
    QueryParameters query = call.query();
    PageToken token = token(call);
    ScanRequest scan =
        token == null
            ? ScanRequest.first(query)
            : ScanRequest.next(query, token, transactions.storeId(), scope);
    call.caller().require(Action.READ, scan.whole());
    // A time that is sent with a page token must still name the state of the scan.
    if (token != null
        && query.readPoint(scan.whole()) instanceof ReadPoint.AtTime time
        && !transactions.read(time, ReadView::readRevision).equals(token.revision())) {
      throw ScanRequest.tokenMismatch();
    }
    return scan;
  }

  /**
   * Runs {@code work} on the state of a scan. Throws REVISION_PRUNED; for a page that is asked for
   * too late, the message says what to do.
   */
  <T> T read(ScanRequest scan, Function<ReadView, T> work) {
    try {
      return transactions.read(scan.point(), work);
    } catch (StoreException e) {
      if (e.code() == ErrorCode.REVISION_PRUNED && scan.isContinuation()) {
        throw StoreErrors.pageTooLate(e);
      }
      throw e;
    }
  }

  /** Returns the page size that a request asks for. The default comes from its page token. */
  public int limit(ApiCall call) {
    PageToken token = token(call);
    int otherwise =
        token == null ? limits.pageEntriesDefault() : Math.min(token.limit(), limits.pageEntries());
    return call.query().count("limit", otherwise, limits.pageEntries());
  }

  /** Returns the {@code changedSince} of a request or else of its page token, or null. */
  @Nullable Revision changedSince(ApiCall call) {
    QueryParameters query = call.query();
    TagName tag = query.tag(CHANGED_SINCE);
    if (tag == null && query.has(CHANGED_SINCE)) {
      return query.revision(CHANGED_SINCE);
    } else if (tag != null && !query.has("pageToken")) {
      call.caller().require(Action.READ, query.range());
      return transactions.tags().find(tag, query.range()).revision();
    }
    PageToken token = token(call);
    return token == null ? null : token.changedSince();
  }

  private @Nullable PageToken token(ApiCall call) {
    String text = call.query().text("pageToken");
    return text == null ? null : tokens.decode(text, call.caller().principal().id());
  }

  /**
   * Reads a page, and adds its bytes to the share of the request. With {@code since}, the page has
   * the keys that were put or deleted after that revision.
   */
  public EntriesResponse page(
      ApiCall call,
      ReadView view,
      ScanRequest scan,
      int limit,
      String scope,
      @Nullable Revision since) {
    call.budget().add(limits.pageBytes());
    var options = new ScanOptions(limit, limits.pageBytes(), scan.reverse(), scan.keysOnly());
    ReadPoint.AtRevision read = view.readPoint();

    List<EntryJson> entries;
    KeyRange rest;
    if (since == null) {
      ScanPage page = view.scan(scan.remaining(), options);
      call.budget().resize(page.heapBytes());
      entries = EntryJson.allOf(page.entries(), 0, scan.keysOnly());
      rest = page.rest();
    } else {
      ChangePage page = transactions.changes(read, scan.remaining(), since, options);
      call.budget()
          .resize(
              page.changes().stream()
                  .mapToLong(one -> Entry.heapBytes(one.key(), one.value()))
                  .sum());
      entries = page.changes().stream().map(one -> EntryJson.of(one, scan.keysOnly())).toList();
      rest = page.rest();
    }
    if (rest == null) {
      return new EntriesResponse(read.revision().value(), entries, null);
    }
    var next =
        new PageToken(
            transactions.storeId(),
            read.revision(),
            scope,
            scan.reverse(),
            scan.whole(),
            rest,
            scan.keysOnly(),
            limit,
            read.readTimeMs());
    return new EntriesResponse(
        read.revision().value(), entries, tokens.encode(next, call.caller().principal().id()));
  }

  @Schema(description = "A page of a range.")
  public record EntriesResponse(
      @Doc("The revision that all pages of this scan show.") long revision,
      @Doc("The entries, in the order of the scan.") List<EntryJson> entries,
      @Nullable String nextPageToken) {}
}
