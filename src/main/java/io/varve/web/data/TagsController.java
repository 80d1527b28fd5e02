package io.varve.web.data;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Attribution;
import io.varve.model.history.Hold;
import io.varve.model.history.TagName;
import io.varve.mvcc.holds.Tags;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.web.auth.DataApi;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.json.Bytes;
import io.varve.web.json.JsonResponder;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Sets, lists and deletes the names of states. */
@DataApi("Ranges and history")
record TagsController(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    WorkPools pools,
    JsonResponder responses) {
  private static final String PATH = "/v1/tags";

  @Operation(
      summary = "Tag a state",
      description =
          "Names a state of a prefix, and keeps its versions until the tag is deleted. The caller"
              + " must be a writer of the prefix. The call can be repeated. The response is 412 if"
              + " the tag names another state, or exceeds the caller's share.")
  @ApiParams.Message
  @ApiErrors({ErrorCode.PRECONDITION_FAILED, ErrorCode.KEY_TOO_LARGE, ErrorCode.TAG_NOT_FOUND})
  @ApiErrors.AtRevision
  @ApiResult("The tag names the state.")
  @PostJson(PATH)
  TagJson setTag(ApiCall call, @RequestBody SetRequest body) {
    var name = new TagName(TxnRequest.required("name", body.name()));
    KeyRange range =
        new RangeJson(TxnRequest.required("prefix", body.prefix()), null, null).toRange("body");
    call.caller().require(Action.WRITE, range);
    transactions.limits().check(range);
    call.caller().audit("name", name);
    call.caller().audit("prefix", Objects.toString(range.start(), ""));
    ReadPoint state =
        Objects.requireNonNullElse(
            RevertJson.stateOf(body.revision(), body.tag(), body.at(), range), ReadPoint.STORED);
    Attribution attribution = call.attribution();
    String callerId = call.caller().principal().id();
    Function<ReadView, Tags.Result> set =
        view -> {
          var _ = view.count(range, 1); // a time can be refused where its revision is held
          return transactions
              .tags()
              .set(
                  new Tags.Request(
                      name,
                      range.start(),
                      view.readRevision(),
                      attribution,
                      callerId,
                      Boolean.TRUE.equals(body.move())));
        };
    Tags.Result result = bulkheads.scan(() -> pools.work(() -> transactions.read(state, set)));
    if (result.isChanged()) {
      call.caller().auditChange();
    }
    call.caller().audit("revision", result.tag().revision());
    if (result.movedFrom() != null) {
      call.caller().audit("movedFrom", result.movedFrom());
    }
    return TagJson.of(result.tag(), KeyRanges.ALL);
  }

  @Operation(
      summary = "List the tags",
      description =
          "Lists the tags that have a key of the range that the caller may read, the newest state"
              + " first.")
  @ApiParams.Range
  @Parameter(
      name = "name",
      description = "Returns only the tag that a read of the range finds by this name.",
      example = "release-41")
  @ApiErrors(ErrorCode.TAG_NOT_FOUND)
  @ApiResult(value = "The tags.", body = Listing.class)
  @GetJson(PATH)
  void listTags(ApiCall call) throws IOException {
    KeyRange range = call.query().range();
    String name = call.query().text("name");
    KeyRanges readable = call.caller().readableIn(range);
    List<Hold> tags =
        name == null
            ? transactions.tags().list().reversed()
            : List.of(transactions.tags().find(new TagName(name), range));
    List<TagJson> shown =
        tags.stream()
            .filter(tag -> readable.touch(tag.range()))
            .map(tag -> TagJson.of(tag, readable))
            .toList();
    responses.send(call, new Listing(shown), shown.size());
  }

  @Operation(
      summary = "Delete a tag",
      description = "The next prune may remove the versions that only the tag has kept.")
  @Parameter(
      name = "name",
      required = true,
      description = "The name of the tag.",
      example = "release-41")
  @Parameter(
      name = "prefix",
      description = "The prefix of the tag; by default, all keys.",
      example = "config/")
  @ApiParams.KeyEncoding
  @ApiErrors(ErrorCode.TAG_NOT_FOUND)
  @ApiResult("The tag that was deleted.")
  @DeleteMapping(path = PATH, produces = MediaType.APPLICATION_JSON_VALUE)
  TagJson deleteTag(ApiCall call) {
    var name = new TagName(TxnRequest.required("name", call.query().text("name")));
    KeyRange range = call.query().range();
    call.caller().require(Action.WRITE, range);
    Hold deleted = transactions.tags().delete(name, range);
    call.caller().auditChange();
    call.caller().audit("revision", deleted.revision());
    return TagJson.of(deleted, KeyRanges.ALL);
  }

  @Schema(
      name = "TagRequest",
      description =
          "A name for a state of a prefix: by default the newest, or else `revision`, `tag` or"
              + " `at`.")
  record SetRequest(
      @Doc("A letter, and then up to 63 letters, digits, `.`, `_` and `-`.")
          @Doc.Example("release-41")
          @Doc.Required
          @Nullable String name,
      @Doc("The keys to tag; empty for all keys.") @Doc.Required @Nullable Bytes prefix,
      @Doc("The revision to tag.") @Doc.Example("905") @Schema(minimum = "0")
          @Nullable Long revision,
      @Doc("Another tag, whose state is tagged.") @Doc.Example("candidate") @Nullable String tag,
      @Doc("The time to tag (RFC 3339).")
          @Doc.Example("2026-01-01T00:00:00Z")
          @Schema(format = "date-time")
          @Nullable String at,
      @Doc("Moves the tag if it names another state.") @Doc.Example("false")
          @Nullable Boolean move) {}

  @Schema(name = "Tags", description = "Some tags.")
  record Listing(@Doc("The tags, the newest state first.") List<TagJson> tags) {}

  @Schema(name = "Tag", description = "The name of a state of a prefix.")
  record TagJson(
      @Doc("The name.") @Doc.Example("release-41") String name,
      @Doc("The keys of the tag; omitted for all keys.") @Nullable Bytes prefix,
      @Doc("The revision of the state.") @Doc.Example("905") long revision,
      @Doc("The time when the tag was set.") Instant time,
      @Doc("The principal that set the tag; omitted if it had none.") @Nullable String author,
      @Doc("The `Varve-Message` of the tag; omitted if it had none.")
          @Doc.Example("Before the sale")
          @Nullable String message,
      @Doc("True if the tag has lost keys, as by an erasure; otherwise omitted.")
          @Nullable Boolean incomplete) {
    static TagJson of(Hold hold, KeyRanges shown) {
      Hold.Tag tag = Objects.requireNonNull(hold.tag());
      return new TagJson(
          tag.name().text(),
          tag.prefix() == null ? null : Bytes.of(tag.prefix()),
          hold.revision().value(),
          hold.createdAt(),
          tag.owner().isEmpty() ? null : tag.owner(),
          hold.label(),
          shown.minus(hold.exactKeys()).touch(tag.range()) ? true : null);
    }
  }
}
