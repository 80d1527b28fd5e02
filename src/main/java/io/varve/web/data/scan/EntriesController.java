package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.txn.ops.OperationResult;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.DataApi;
import io.varve.web.data.DeleteRangeJson;
import io.varve.web.data.EntryJson;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.data.write.SingleOperation;
import io.varve.web.data.write.WriteExecutor;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.http.GetJson;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.json.JsonResponder;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.openapi.Idempotent;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import tools.jackson.databind.annotation.JsonSerialize;

/** Reads ranges of keys, page by page or as one stream, counts their keys, and deletes them. */
@DataApi(value = "Ranges and history", description = "Ranges of keys, and the versions of a key.")
record EntriesController(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    WorkPools work,
    RevisionHeaders headers,
    EntryPageReader pages,
    EntryStreamWriter stream,
    JsonResponder responses,
    TransactionOptions options,
    WriteExecutor writes) {
  private static final String PATH = "/v1/entries";

  /** The number of keys that one task of a pool counts. Other scans run between the tasks. */
  private static final long STEP_KEYS = 50_000;

  @Operation(
      operationId = "getEntries",
      summary = "Read a range",
      description =
          "A page ends at `limit` entries, or at the number of bytes in `GET"
              + " /v1/limits`. With `Accept: application/x-ndjson` the response is one"
              + " stream with an entry per line, and `limit` applies to the whole stream."
              + " The stream is complete only if it ends with"
              + " `{\"done\":true,\"entries\":…}`. If the stream fails midway, its last"
              + " line is `{\"problem\":…}` and the connection is aborted.")
  @ApiParams.Range
  @ApiParams.Page
  @ApiParams.ReadPoint
  @Parameter(
      name = EntryPageReader.CHANGED_SINCE,
      description =
          "Returns only keys that were put or deleted after this revision or tag, deleted keys"
              + " included. Not available for `application/x-ndjson`.",
      example = "905")
  @ApiResponse(
      responseCode = "200",
      description = "A page, or all entries with one per line.",
      content = {
        @Content(
            mediaType = MediaType.APPLICATION_JSON_VALUE,
            schema = @Schema(implementation = EntryPageReader.EntriesResponse.class)),
        @Content(
            mediaType = MediaType.APPLICATION_NDJSON_VALUE,
            schema =
                @Schema(
                    oneOf = {
                      EntryJson.class,
                      EntryStreamWriter.Done.class,
                      EntryStreamWriter.Failure.class
                    }))
      })
  @ServedBy(ServedBy.Node.ANY_CURRENT)
  @GetJson(PATH)
  void page(ApiCall call) throws IOException {
    int limit = pages.limit(call);
    Revision since = pages.changedSince(call);
    String scope = since == null ? PageToken.NO_TRANSACTION : PageToken.changesSince(since);
    ScanRequest scan = pages.scan(call, scope);
    Function<ReadView, EntryPageReader.EntriesResponse> read =
        view -> {
          requireState(call, scan.whole(), view);
          EntryPageReader.EntriesResponse page = pages.page(call, view, scan, limit, scope, since);
          if (page.nextPageToken() != null) {
            transactions.keepForNextPage(view.readRevision());
          }
          return page;
        };
    EntryPageReader.EntriesResponse page =
        bulkheads.scan(() -> work.work(() -> pages.read(scan, read)));
    responses.send(call, page, page.entries().size());
  }

  /** Sets the revision header of the response, and checks the query's demands on the state. */
  private void requireState(ApiCall call, KeyRange range, ReadView view) {
    Revision read = view.readRevision();
    headers.set(call, read);
    call.query().requireAtLeast(read);
    if (call.query().flag("whole")) {
      transactions.mirrors().requireWhole(range, read);
    }
  }

  /** Streams the entries, one per line. The revision is held for as long as the client reads. */
  @ServedBy(ServedBy.Node.ANY_CURRENT)
  @GetMapping(path = PATH, produces = MediaType.APPLICATION_NDJSON_VALUE)
  void stream(ApiRequest request, HttpServletResponse response) throws IOException {
    QueryParameters query = request.query();
    if (pages.changedSince(request.call()) != null) {
      throw StoreErrors.malformed(
          EntryPageReader.CHANGED_SINCE,
          "Changes are read in pages. Send Accept: application/json.");
    }
    long limit =
        query.has("limit")
            ? query.count("limit", Integer.MAX_VALUE, Integer.MAX_VALUE)
            : Long.MAX_VALUE;
    ScanRequest scan = pages.scan(request.call(), PageToken.NO_TRANSACTION);
    try {
      bulkheads.stream(
          () ->
              pages.read(
                  scan,
                  view -> {
                    requireState(request.call(), scan.whole(), view);
                    stream.write(view, scan, limit, request, response);
                    return true;
                  }));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Operation(
      summary = "Count the keys of a range",
      description = "The number is exact for the revision that is read.")
  @ApiParams.Range
  @ApiParams.ReadPoint
  @ApiResult("The number of keys.")
  @ServedBy(value = ServedBy.Node.ANY_CURRENT, forwarding = ServedBy.Forwarding.LONG)
  @GetJson("/v1/count")
  CountResponse countKeys(ApiCall call) {
    QueryParameters query = call.query();
    KeyRange range = query.range();
    ReadPoint point = query.readPoint(range);

    call.caller().require(Action.READ, range);
    Function<ReadView, CountResponse> read =
        view -> {
          requireState(call, range, view);
          return new CountResponse(view.readRevision().value(), count(view, range));
        };
    return bulkheads.scan(() -> transactions.read(point, read));
  }

  private long count(ReadView view, KeyRange range) {
    KeyCount part = work.work(() -> view.count(range, STEP_KEYS));
    long keys = part.keys();
    while (part.rest() != null) {
      KeyRange rest = part.rest();
      part = work.next(() -> view.count(rest, STEP_KEYS));
      keys += part.keys();
    }
    return keys;
  }

  @Schema(description = "The number of keys in a range.")
  record CountResponse(
      @Doc("The revision that was read.") long revision,
      @Doc("The number of keys.") @Doc.Example("12") long keys) {}

  @Operation(
      summary = "Delete a range",
      description =
          "Deletes all keys of the range in one commit, whose cost does not depend"
              + " on the number of keys. If the range is empty, no revision is created.")
  @ApiParams.Range
  @Parameter(
      name = "all",
      description = "`true` deletes every key. Use it in place of a range.",
      schema = @Schema(type = "boolean", defaultValue = "false"))
  @Parameter(
      name = "countAll",
      description =
          "Counts all deleted keys, however many there are. This takes longer for a large range.",
      schema = @Schema(type = "boolean", defaultValue = "false"))
  @Idempotent
  @ApiResult(value = "The range was deleted.", body = DeleteRangeResponse.class)
  @DeleteMapping(path = PATH, produces = MediaType.APPLICATION_JSON_VALUE)
  void deleteEntries(ApiCall call) throws IOException {
    var delete = DeleteRangeJson.toOperation(call.query());
    writes.run(call, SingleOperation.command(call, options, delete, DeleteRangeResponse::of));
  }

  @Schema(description = "The result of a range delete.")
  record DeleteRangeResponse(
      @Doc("The revision of the commit, or the revision that was read if the range was empty.")
          @JsonSerialize(using = RevisionPlaceholder.Writer.class)
          long revision,
      @JsonSerialize(using = RevisionPlaceholder.Writer.class) long durableRevision,
      @Doc("The number of deleted keys that were counted. See `more`.") @Doc.Example("12")
          long keys,
      @Doc("True if more keys were deleted than counted; otherwise omitted.")
          @Nullable Boolean more) {
    static WriteResponse of(OperationResult result, long revision, long durable) {
      var deleted = (OperationResult.RangeDeleted) result;
      return WriteResponse.ok(
          new DeleteRangeResponse(revision, durable, deleted.keys(), deleted.more() ? true : null));
    }
  }
}
