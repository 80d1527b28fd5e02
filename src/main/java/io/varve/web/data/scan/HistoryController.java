package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Attribution;
import io.varve.model.history.CommitRecord;
import io.varve.model.history.CommitRecord.KeyWrite;
import io.varve.model.history.DiffPage;
import io.varve.model.history.Difference;
import io.varve.model.history.HistoryEntry;
import io.varve.mvcc.read.SnapshotDiff;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.web.auth.DataApi;
import io.varve.web.http.ExpiryParser;
import io.varve.web.http.GetJson;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.json.BoundsJson;
import io.varve.web.json.Bytes;
import io.varve.web.json.JsonResponder;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PathVariable;

/** Reads the past: the versions of a key, and the operations and changes of a commit. */
@DataApi("Ranges and history")
record HistoryController(
    MvccTransactionManager transactions,
    WebLimits limits,
    Bulkheads bulkheads,
    WorkPools pools,
    RevisionHeaders headers,
    JsonResponder responses) {
  @Operation(
      summary = "Read the versions of a key",
      description =
          "Returns the retained versions, newest first. The list is empty if the key never"
              + " existed, or was deleted and pruned.")
  @Parameter(name = "key", required = true, description = "The key.", example = "users/42")
  @Parameter(
      name = "limit",
      description =
          "The maximum number of versions; `GET /v1/limits` lists its default and its upper bound.",
      schema = @Schema(type = "integer", format = "int32", minimum = "1"),
      example = "100")
  @Parameter(
      name = "before",
      description =
          "Returns only versions below this revision. To continue a list, pass the revision of its"
              + " last version.",
      schema = @Schema(type = "integer", format = "int64", minimum = "0"),
      example = "905")
  @ApiParams.KeyEncoding
  @ApiErrors(ErrorCode.KEY_TOO_LARGE)
  @ApiResult(value = "The retained versions.", body = HistoryResponse.class)
  @GetJson("/v1/history")
  void getHistory(ApiCall call) throws IOException {
    QueryParameters query = call.query();
    Key key = query.key("key");
    if (key == null) {
      throw StoreErrors.malformed("key", "This parameter is required.");
    }
    call.caller().require(Action.READ, key);
    int limit = query.count("limit", limits.pageEntriesDefault(), limits.pageEntries());
    long before = query.number("before", Revision.MAX_VALUE);
    ByteBudget.Share share = call.budget();
    Supplier<List<HistoryEntry>> read =
        () -> {
          var all = transactions.historyBefore(before, key, limit + 1, limits.resultBytes());
          share.add(all.stream().mapToLong(one -> Entry.heapBytes(key, one.value())).sum());
          return all;
        };
    List<HistoryEntry> found = bulkheads.read(() -> pools.work(read::get));
    List<Version> versions = found.stream().limit(limit).map(Version::of).toList();
    boolean cut = found.size() > limit || isCutByBytes(key, found);
    responses.send(
        call, new HistoryResponse(Bytes.of(key), versions, cut ? true : null), versions.size());
  }

  /** Whether the limit on bytes has ended a list before the oldest retained version. */
  private boolean isCutByBytes(Key key, List<HistoryEntry> versions) {
    long bytes =
        versions.stream()
            .map(HistoryEntry::value)
            .mapToLong(value -> value == null ? 0 : value.length())
            .sum();
    return bytes >= limits.resultBytes()
        && !bulkheads
            .read(
                () -> transactions.historyBefore(versions.getLast().revision().value(), key, 1, 1))
            .isEmpty();
  }

  @Schema(description = "The retained versions of a key.")
  record HistoryResponse(
      Bytes key,
      @Doc("The versions, newest first.") List<Version> versions,
      @Doc("True if older versions are retained; otherwise omitted.") @Nullable Boolean more) {}

  @Schema(description = "A version of a key.")
  record Version(
      @Doc("The revision that wrote this version.") long revision,
      @Doc("The value; omitted if this version deleted the key.") @Nullable Bytes value,
      @Nullable String contentType,
      @Nullable Instant expiresAt,
      @Doc("Whether this version deleted the key.") @Doc.Example("false") boolean deleted,
      @Doc(
              "The time of the commit. For a revision below `prunedToRevision`, the time may be"
                  + " rounded down to the second.")
          @Doc.Example("2026-01-01T00:00:00Z")
          Instant time,
      @Nullable String author,
      @Nullable String message) {
    static Version of(HistoryEntry entry) {
      Value value = entry.value();
      return new Version(
          entry.revision().value(),
          value == null ? null : Bytes.of(value),
          value == null ? null : value.contentType(),
          value == null ? null : ExpiryParser.expiresAt(value),
          value == null,
          entry.time(),
          Attribution.authorOf(entry.attribution()),
          Attribution.messageOf(entry.attribution()));
    }
  }

  @Operation(
      summary = "Read the operations of a commit",
      description =
          "Returns the keys that the commit wrote, without their values. If the commit log no"
              + " longer contains the commit, these are the keys whose versions are retained, and"
              + " the commit has no `label` and no `transactionId`.")
  @Parameter(
      name = "revision",
      in = ParameterIn.PATH,
      description = "The revision of the commit.",
      schema = @Schema(type = "integer", format = "int64", minimum = "0"),
      example = "913")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @ApiErrors.AtRevision
  @ApiResult(value = "The operations of the commit.", body = RevisionResponse.class)
  @GetJson("/v1/revisions/{revision}")
  void getRevision(ApiCall call, @Parameter(hidden = true) @PathVariable String revision)
      throws IOException {
    Revision requested = QueryParameters.revision("revision", revision);
    Caller caller = call.caller();
    caller.requireSome(Action.READ);

    KeyRanges readable = caller.principal().of(Action.READ);
    ByteBudget.Share share = call.budget();
    Supplier<CommitRecord> read =
        () -> {
          CommitRecord found =
              transactions.commitReader().commit(requested, readable, limits.pageEntries());
          share.add(found.deletedRanges().stream().mapToLong(KeyRange::heapBytes).sum());
          share.add(
              found.writes().stream().mapToLong(one -> Entry.heapBytes(one.key(), null)).sum());
          return found;
        };
    CommitRecord commit = bulkheads.read(() -> pools.work(read::get));
    headers.set(call, requested);
    RevisionResponse body = RevisionResponse.of(commit);
    responses.send(call, body, body.operations().size());
  }

  @Schema(description = "The operations of a commit.")
  record RevisionResponse(
      long revision,
      Instant time,
      @Nullable String transactionId,
      @Nullable String label,
      @Nullable String author,
      @Nullable String message,
      @Doc(
              "The operations: one for each key that was written and each range that was deleted."
                  + " Without the commit log, a deleted range is a delete of each key.")
          List<WriteJson> operations,
      @Doc("True if the commit has more operations than a response may contain; otherwise omitted.")
          @Nullable Boolean more) {
    static RevisionResponse of(CommitRecord commit) {
      List<WriteJson> operations =
          Stream.concat(
                  commit.deletedRanges().stream().map(WriteJson::of),
                  commit.writes().stream().map(WriteJson::of))
              .toList();
      return new RevisionResponse(
          commit.revision().value(),
          commit.time(),
          commit.transactionId(),
          commit.label(),
          Attribution.authorOf(commit.attribution()),
          Attribution.messageOf(commit.attribution()),
          operations,
          commit.more() ? true : null);
    }
  }

  @Schema(
      name = "CommittedWrite",
      description = "A put, a delete, or a deleted range.",
      minProperties = 1,
      maxProperties = 1)
  record WriteJson(
      @Doc("The key that was put.") @Nullable WrittenKey put,
      @Doc("The key that was deleted.") @Nullable WrittenKey delete,
      @Doc("A range that was deleted, before the other operations of the commit.")
          @Nullable BoundsJson deleteRange) {
    static WriteJson of(KeyWrite write) {
      var key = new WrittenKey(Bytes.of(write.key()));
      return write.deleted() ? new WriteJson(null, key, null) : new WriteJson(key, null, null);
    }

    static WriteJson of(KeyRange deleted) {
      return new WriteJson(null, null, BoundsJson.of(deleted));
    }
  }

  @Schema(description = "The key of a write, without its value.")
  record WrittenKey(Bytes key) {}

  @Operation(
      summary = "Read the changes of a commit",
      description =
          "Returns the keys that the commit changed and that the caller may read, in the order of"
              + " keys, with their values before and after the commit. It needs only the retained"
              + " versions, and not the commit log.")
  @Parameter(
      name = "revision",
      in = ParameterIn.PATH,
      description = "The revision of the commit.",
      schema = @Schema(type = "integer", format = "int64", minimum = "0"),
      example = "913")
  @ApiParams.Range
  @ApiParams.SkipMissing
  @Parameter(
      name = "limit",
      description =
          "The maximum number of keys; `GET /v1/limits` lists its default and its upper bound.",
      schema = @Schema(type = "integer", format = "int32", minimum = "1"),
      example = "100")
  @ApiErrors(ErrorCode.NOT_FOUND)
  @ApiErrors.AtRevision
  @ApiResult(value = "A page of the changes.", body = ChangesResponse.class)
  @GetJson("/v1/revisions/{revision}/changes")
  void getCommitChanges(ApiCall call, @Parameter(hidden = true) @PathVariable String revision)
      throws IOException {
    Revision commit = QueryParameters.revision("revision", revision);
    KeyRange range = call.query().range();
    int limit = call.query().count("limit", limits.pageEntriesDefault(), limits.pageEntries());
    call.caller().requireSome(Action.READ);
    KeyRanges readable = KeyRanges.of(call.caller().principal().of(Action.READ).within(range));
    ByteBudget.Share share = call.budget();
    boolean skipsMissing = call.query().flag(DiffRequest.SKIP_MISSING);
    ChangesResponse page =
        bulkheads.scan(
            () -> pools.work(() -> readChanges(commit, readable, skipsMissing, limit, share)));
    headers.set(call, commit);
    responses.send(call, page, page.differences().size());
  }

  private ChangesResponse readChanges(
      Revision commit,
      KeyRanges readable,
      boolean skipsMissing,
      int limit,
      ByteBudget.Share share) {
    KeyRanges keys = transactions.commitReader().keysOf(commit, readable);
    return transactions.diffOfCommit(
        commit,
        diff -> {
          if (!skipsMissing) {
            diff.requireExact(keys);
          }
          DiffPage page = compare(diff, keys.intersection(diff.exactKeys()), limit, share);
          KeyRange rest = page.rest();
          return new ChangesResponse(
              DifferenceJson.of(page, true),
              rest == null ? null : Bytes.of(rest.first()),
              BoundsJson.firstOf(keys.minus(diff.exactKeys())));
        });
  }

  private DiffPage compare(SnapshotDiff diff, KeyRanges keys, int limit, ByteBudget.Share share) {
    List<Difference> found = new ArrayList<>();
    long bytes = 0;
    for (KeyRange range : keys.ranges()) {
      if (found.size() >= limit || bytes >= limits.resultBytes()) {
        return new DiffPage(found, range);
      }
      DiffPage page = diff.page(range, limit - found.size(), limits.resultBytes() - bytes);
      long pageBytes = page.differences().stream().mapToLong(Difference::heapBytes).sum();
      share.add(pageBytes);
      bytes += pageBytes;
      found.addAll(page.differences());
      if (page.rest() != null) {
        return new DiffPage(found, page.rest());
      }
    }
    return new DiffPage(found, null);
  }

  @Schema(name = "CommitChanges", description = "A page of the changes of a commit.")
  record ChangesResponse(
      @Doc("The keys that changed.") List<DifferenceJson> differences,
      @Doc("The `start` of the next page; omitted on the last page.") @Doc.Example("users/43")
          @Nullable Bytes next,
      @Doc(
              "The first 100 ranges, from this page on, that `skipMissing` leaves out; omitted if"
                  + " there are none.")
          @Nullable List<BoundsJson> skipped) {}
}
