package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.varve.model.KeyRanges;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.DiffPage;
import io.varve.mvcc.read.SnapshotDiff;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.web.auth.DataApi;
import io.varve.web.http.GetJson;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.json.BoundsJson;
import io.varve.web.json.JsonResponder;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;

/** Compares two states of a range, page by page or as one stream. */
@DataApi("Ranges and history")
@ServedBy(ServedBy.Node.ANY_CURRENT)
record DiffController(
    MvccTransactionManager transactions,
    WebLimits limits,
    Bulkheads bulkheads,
    WorkPools pools,
    RevisionHeaders headers,
    PageTokenCodec tokens,
    EntryStreamWriter stream,
    JsonResponder responses) {
  private static final String PATH = "/v1/diff";
  private static final String LIMIT = "limit";

  @Operation(
      operationId = "getDiff",
      summary = "Compare two states of a range",
      description =
          "Returns the keys that were added, changed or removed, in the order of"
              + " keys. An expired key counts as removed once its delete is committed. A"
              + " page may be short or empty although another page follows. With `Accept:"
              + " application/x-ndjson`, the response is one stream, which ends in the"
              + " same way as the stream of `GET /v1/entries`.")
  @ApiParams.Range
  @ApiParams.SkipMissing
  @Parameter(
      name = DiffRequest.FROM,
      description =
          "The earlier state: a revision, a tag, or a time (RFC 3339). Required without"
              + " `pageToken`.",
      example = "2026-01-01T00:00:00Z")
  @Parameter(
      name = DiffRequest.TO,
      description = "The later state: a revision, a tag, or a time. By default, the newest state.",
      example = "2026-01-02T00:00:00Z")
  @Parameter(
      name = DiffRequest.VALUES,
      description = "Adds both values of each key, with their content types and expiries.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "true")
  @Parameter(
      name = LIMIT,
      description =
          "The maximum number of keys on this page, or in the stream; `GET /v1/limits` lists the"
              + " default and the upper bound for a page.",
      schema = @Schema(type = "integer", format = "int32", minimum = "1"),
      example = "100")
  @Parameter(
      name = "pageToken",
      description =
          "The `nextPageToken` of the previous page. The token contains all"
              + " parameters of the diff, so you may omit them. Only `limit` and `values`"
              + " may be changed.")
  @ApiErrors({ErrorCode.INVALID_PAGE_TOKEN, ErrorCode.TAG_NOT_FOUND})
  @ApiErrors.AtRevision
  @ApiResponse(
      responseCode = "200",
      description = "A page, or all differences with one per line.",
      content = {
        @Content(
            mediaType = MediaType.APPLICATION_JSON_VALUE,
            schema = @Schema(implementation = DiffResponse.class)),
        @Content(
            mediaType = MediaType.APPLICATION_NDJSON_VALUE,
            schema =
                @Schema(
                    oneOf = {
                      DifferenceJson.class,
                      EntryStreamWriter.Done.class,
                      EntryStreamWriter.Failure.class
                    }))
      })
  @GetJson(PATH)
  void page(ApiCall call) throws IOException {
    DiffRequest asked = parse(call);
    int otherwise = asked.limit() == 0 ? limits.pageEntriesDefault() : asked.limit();
    int most = limits.pageEntries();
    int limit = call.query().count(LIMIT, Math.min(otherwise, most), most);
    Function<SnapshotDiff, DiffResponse> read = diff -> page(call, asked, diff, limit);
    DiffResponse page = bulkheads.scan(() -> pools.work(() -> compare(asked, call, read)));
    responses.send(call, page, page.differences().size());
  }

  private DiffResponse page(ApiCall call, DiffRequest asked, SnapshotDiff diff, int limit) {
    call.budget().add(limits.pageBytes());
    DiffPage page =
        asked.skipsMissing()
            ? diff.retainedPage(asked.remaining(), limit, limits.pageBytes())
            : diff.page(asked.remaining(), limit, limits.pageBytes());
    call.budget().resize(page.heapBytes());
    String next = null;
    if (page.rest() != null) {
      transactions.keepForNextPage(diff.from());
      transactions.keepForNextPage(diff.to());
      PageToken token =
          new PageToken(
              transactions.storeId(),
              diff.to(),
              PageToken.diffFrom(diff.from(), asked.skipsMissing()),
              /* reverse= */ false,
              asked.whole(),
              page.rest(),
              !asked.withValues(),
              limit,
              Value.NEVER);
      next = tokens.encode(token, call.caller().principal().id());
    }
    return new DiffResponse(
        diff.from().value(),
        diff.to().value(),
        DifferenceJson.of(page, asked.withValues()),
        next,
        BoundsJson.firstOf(KeyRanges.of(asked.remaining()).minus(diff.exactKeys())));
  }

  /** Streams the differences. Both revisions are held for as long as the client reads. */
  @GetMapping(path = PATH, produces = MediaType.APPLICATION_NDJSON_VALUE)
  void stream(ApiRequest request, HttpServletResponse response) throws IOException {
    DiffRequest asked = parse(request.call());
    QueryParameters query = request.query();
    if (asked.skipsMissing()) {
      throw StoreErrors.malformed(
          DiffRequest.SKIP_MISSING,
          "Only pages list what is skipped. Send Accept: application/json.");
    }
    long limit = query.has(LIMIT) ? query.count(LIMIT, 1, Integer.MAX_VALUE) : Long.MAX_VALUE;
    Function<SnapshotDiff, Boolean> send =
        diff -> {
          EntryStreamWriter.Source differences =
              (rest, count) -> {
                DiffPage page = diff.page(rest, count, EntryStreamWriter.STEP_BYTES);
                return new EntryStreamWriter.Items(
                    DifferenceJson.of(page, asked.withValues()), page.heapBytes(), page.rest());
              };
          stream.write(differences, asked.remaining(), limit, request, response);
          return true;
        };
    try {
      bulkheads.stream(() -> compare(asked, request.call(), send));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Parses and authorizes a request, even with a page token, because grants may change. */
  private DiffRequest parse(ApiCall call) {
    QueryParameters query = call.query();
    String token = query.text("pageToken");
    DiffRequest asked =
        token == null
            ? DiffRequest.first(query)
            : DiffRequest.next(
                query,
                tokens.decode(token, call.caller().principal().id()),
                transactions.storeId());
    call.caller().require(Action.READ, asked.whole());
    if (token != null) {
      requireSameState(query.state(DiffRequest.FROM), asked.from());
      requireSameState(query.state(DiffRequest.TO), asked.to());
    }
    return asked;
  }

  private void requireSameState(@Nullable ReadPoint repeated, ReadPoint ofToken) {
    ReadPoint named =
        repeated instanceof ReadPoint.AtTime time
            ? new ReadPoint.AtRevision(transactions.read(time, ReadView::readRevision))
            : repeated;
    // A tag may have moved since the first page.
    if (named != null && !(named instanceof ReadPoint.AtTag) && !named.equals(ofToken)) {
      throw ScanRequest.tokenMismatch();
    }
  }

  private <T> T compare(DiffRequest asked, ApiCall call, Function<SnapshotDiff, T> work) {
    return transactions.diff(
        asked.from(),
        asked.to(),
        diff -> {
          headers.set(call, diff.to());
          return work.apply(diff);
        });
  }

  @Schema(description = "A page of a diff.")
  record DiffResponse(
      @Doc("The revision of the earlier state.") @Doc.Example("905") long from,
      @Doc("The revision of the later state.") long to,
      @Doc("The keys that differ, in the order of keys.") List<DifferenceJson> differences,
      @Nullable String nextPageToken,
      @Doc(
              "The first 100 ranges, from this page on, that `skipMissing` leaves out; omitted if"
                  + " there are none.")
          @Nullable List<BoundsJson> skipped) {}
}
