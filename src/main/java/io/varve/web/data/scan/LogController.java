package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.HistoryErrors;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Attribution;
import io.varve.model.history.LogPage;
import io.varve.model.history.TagName;
import io.varve.mvcc.read.Timeline;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.web.auth.DataApi;
import io.varve.web.http.GetJson;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.json.Bytes;
import io.varve.web.json.JsonResponder;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ServedBy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Lists the commits that changed a range, and counts them over time. */
@DataApi("Ranges and history")
@ServedBy(ServedBy.Node.ANY_CURRENT)
record LogController(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    WorkPools pools,
    RevisionHeaders headers,
    JsonResponder responses,
    InstantSource clock) {
  private static final int DEFAULT_COMMITS = 20;
  private static final int MAX_COMMITS = 1_000;

  private static final int DEFAULT_BUCKETS = 60;
  private static final int MAX_BUCKETS = 1_000;

  /** The maximum number of versions that one request reads, which takes a second or two. */
  private static final long MAX_VERSIONS = 5_000_000;

  /** How far a client's clock may be ahead. A read by time has the same tolerance. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

  @Operation(
      summary = "List the commits of a range",
      description =
          "Returns the commits that changed a key of the range that the caller may read,"
              + " newest first. A commit is listed for as long as one of these versions is"
              + " retained. A page may be short or empty; the list ends when `next` is omitted.")
  @ApiParams.Range
  @ApiErrors(ErrorCode.TAG_NOT_FOUND)
  @Parameter(
      name = "before",
      description =
          "Returns only commits below this revision or tag. To continue a list, pass its `next`.",
      example = "905")
  @Parameter(
      name = "limit",
      description = "The maximum number of commits.",
      schema =
          @Schema(
              type = "integer",
              format = "int32",
              minimum = "1",
              maximum = "" + MAX_COMMITS,
              defaultValue = "" + DEFAULT_COMMITS),
      example = "50")
  @Parameter(
      name = "renewals",
      description = "Also lists the commits that only extended expiries.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "false")
  @ApiResult(value = "A page of commits.", body = LogResponse.class)
  @GetJson("/v1/log")
  void getLog(ApiCall call) throws IOException {
    QueryParameters query = call.query();
    KeyRange range = query.range();

    int limit = query.count("limit", DEFAULT_COMMITS, MAX_COMMITS);
    boolean withRenewals = query.flag("renewals");
    KeyRanges keys = call.caller().readableIn(range);
    TagName tag = query.tag("before");
    long before =
        tag == null
            ? query.number("before", Long.MAX_VALUE)
            : transactions.tags().find(tag, range).revision().value();

    Found found =
        bulkheads.scan(
            () ->
                pools.work(() -> transactions.log(keys, before, limit, withRenewals, Found::new)));
    call.budget().add(found.page.heapBytes());
    headers.set(call, found.newest);
    Revision next = found.page.next();
    long prunedTo = found.page.prunedTo().value();
    boolean readsAll = call.caller().principal().allows(Action.READ, KeyRange.ALL);
    List<CommitJson> commits =
        found.page.commits().stream().map(commit -> CommitJson.of(commit, readsAll)).toList();
    responses.send(
        call,
        new LogResponse(
            commits, next == null ? null : next.value(), prunedTo == 0 ? null : prunedTo),
        commits.stream().mapToInt(commit -> commit.put.size() + commit.deleted.size()).sum());
  }

  private record Found(Revision newest, LogPage page) {}

  @Schema(name = "LogPage", description = "A page of the commits of a range.")
  record LogResponse(
      @Doc("The commits, newest first.") List<CommitJson> commits,
      @Doc("The `before` of the next page; omitted on the last page.") @Doc.Example("905")
          @Nullable Long next,
      @Doc(
              "Up to this revision the list has gaps: commits may be missing or lack keys, because"
                  + " versions were pruned or erased. Omitted if the list is complete.")
          @Doc.Example("120")
          @Nullable Long prunedToRevision) {}

  @Schema(
      name = "LogEntry",
      description = "A commit, with those keys of the range whose versions are retained.")
  record CommitJson(
      long revision,
      Instant time,
      @Nullable String author,
      @Nullable String message,
      @Doc("The keys that were put, in order.") List<Bytes> put,
      @Doc("The keys that were deleted, in order.") List<Bytes> deleted,
      @Doc(
              "True if further keys follow; otherwise omitted. The two lists end after 1,000 keys"
                  + " together, or earlier if the keys are long.")
          @Nullable Boolean more,
      @Doc(
              "How many keys the commit changed in the whole store, including pruned and erased"
                  + " keys. Omitted unless the caller may read all keys. Also omitted for a commit"
                  + " that is stored without this number, and for a deleted range until it is"
                  + " flushed.")
          @Doc.Example("3")
          @Nullable Long keyCount) {
    static CommitJson of(LogPage.Item commit, boolean readsAll) {
      return new CommitJson(
          commit.revision().value(),
          commit.time(),
          Attribution.authorOf(commit.attribution()),
          Attribution.messageOf(commit.attribution()),
          keys(commit, false),
          keys(commit, true),
          commit.more() ? true : null,
          readsAll ? commit.keyCount() : null);
    }

    private static List<Bytes> keys(LogPage.Item commit, boolean deleted) {
      return commit.writes().stream()
          .filter(write -> write.deleted() == deleted)
          .map(write -> Bytes.of(write.key()))
          .toList();
    }
  }

  @Operation(
      summary = "Count the commits of a range over time",
      description =
          "Divides the time after `from` and up to `to` into equal buckets, and counts the commits"
              + " that wrote a key of the range that the caller may read. A commit whose versions"
              + " are all pruned is not counted.")
  @ApiParams.Range
  @Parameter(
      name = "from",
      description =
          "The start: a revision, or a time (RFC 3339). The default is"
              + " `oldestRevision`, or the moment before the first commit if"
              + " `oldestRevision` is 0.",
      example = "2026-01-01T00:00:00Z")
  @Parameter(
      name = "to",
      description = "The end: a revision, or a time. By default, now.",
      example = "2026-01-02T00:00:00Z")
  @Parameter(
      name = "buckets",
      description = "The number of buckets.",
      schema =
          @Schema(
              type = "integer",
              format = "int32",
              minimum = "1",
              maximum = "" + MAX_BUCKETS,
              defaultValue = "" + DEFAULT_BUCKETS),
      example = "24")
  @ApiErrors({ErrorCode.REVISION_IN_FUTURE, ErrorCode.TAG_NOT_FOUND, ErrorCode.REVISION_LOST})
  @ApiResult(value = "The commits in each bucket.", body = TimelineResponse.class)
  @GetJson("/v1/timeline")
  void getTimeline(ApiCall call) throws IOException {
    QueryParameters query = call.query();
    KeyRange range = query.range();
    ReadPoint from = query.state("from");
    ReadPoint to = query.state("to");
    query.requireTimesInOrder("from", "to");
    int buckets = query.count("buckets", DEFAULT_BUCKETS, MAX_BUCKETS);
    KeyRanges readable = call.caller().readableIn(range);
    BiFunction<Revision, Timeline, TimelineResponse> read =
        (newest, timeline) -> {
          headers.set(call, newest);
          Moment now = now(newest, timeline);
          Moment end = to == null ? now : resolve(to, timeline, now);
          Moment start = from == null ? oldest(timeline, end) : resolve(from, timeline, now);
          return count(timeline, start, end, buckets, call.budget());
        };
    TimelineResponse body =
        bulkheads.scan(() -> transactions.timeline(readable, MAX_VERSIONS, read));
    responses.send(call, body, body.buckets().size());
  }

  /** A bound of the period: a time, and the last revision at or before that time. */
  private record Moment(Revision revision, Instant time) {}

  /** Returns the present moment, allowing for a newest commit that is ahead of the clock. */
  private Moment now(Revision newest, Timeline timeline) {
    long newestMs = timeline.timeOf(newest).toEpochMilli();
    return new Moment(newest, Instant.ofEpochMilli(Math.max(newestMs, clock.millis())));
  }

  /** Returns the oldest moment at which the range can be read, or null if that is after the end. */
  private static @Nullable Moment oldest(Timeline timeline, Moment end) {
    Revision oldest = timeline.oldestRevision();
    return oldest.value() > end.revision().value()
        ? null
        : new Moment(oldest, timeline.timeOf(oldest));
  }

  /** Returns the moment of {@code point}, whether its state can still be read or not. */
  private Moment resolve(ReadPoint point, Timeline timeline, Moment now) {
    return switch (point) {
      case ReadPoint.AtRevision at -> new Moment(at.revision(), timeline.timeOf(at.revision()));
      case ReadPoint.AtTime(Instant time) when time.isAfter(now.time().plus(MAX_CLOCK_SKEW)) ->
          throw StoreErrors.timeInFuture(time, now.time(), now.revision());
      case ReadPoint.AtTime(Instant time) -> new Moment(timeline.revisionAt(time), time);
      case ReadPoint.AtTag tag ->
          resolve(
              new ReadPoint.AtRevision(transactions.read(tag, ReadView::readRevision)),
              timeline,
              now);
      case ReadPoint.Latest _, ReadPoint.Stored _ -> now;
    };
  }

  private TimelineResponse count(
      Timeline timeline, @Nullable Moment from, Moment to, int count, ByteBudget.Share share) {
    Revision after = from == null ? Revision.ZERO : from.revision();
    if (from != null && after.value() > to.revision().value()) {
      throw HistoryErrors.invertedPeriod("revision " + after, "revision " + to.revision());
    }
    boolean hasMore = pools.work(() -> timeline.begin(after, to.revision()));
    while (hasMore) {
      share.resize(timeline.heapBytes());
      hasMore = pools.next(timeline::step);
    }
    // Revision 0 has no time.
    Instant start = from == null || from.time().equals(Instant.EPOCH) ? null : from.time();
    List<Timeline.Bucket> buckets = pools.next(() -> timeline.buckets(start, to.time(), count));
    return new TimelineResponse(
        buckets.stream().mapToLong(Timeline.Bucket::commits).sum(),
        timeline.oldestRevision().value(),
        buckets.stream().map(BucketJson::of).toList(),
        timeline.isPartial() ? true : null);
  }

  @Schema(description = "The commits of a range over time.")
  record TimelineResponse(
      @Doc("The number of commits in all buckets.") @Doc.Example("12") long commits,
      @Doc(
              "The oldest revision at which the range is readable without a hold. Commits up to"
                  + " this revision may be missing from the counts.")
          @Doc.Example("700")
          long oldestRevision,
      @Doc("The buckets, oldest first.") List<BucketJson> buckets,
      @Doc(
              "True if the server stopped counting, which it does after 5 million versions or half"
                  + " a million commits; otherwise omitted. To get complete counts, ask for a"
                  + " smaller range or a shorter period.")
          @Nullable Boolean partial) {}

  @Schema(name = "TimelineBucket", description = "The commits of a range within a period.")
  record BucketJson(
      @Doc("The start, exclusive.") @Doc.Example("2026-01-01T00:00:00Z") Instant from,
      @Doc("The end, inclusive.") @Doc.Example("2026-01-01T01:00:00Z") Instant to,
      @Doc("The number of commits.") @Doc.Example("3") int commits,
      @Doc("The revision of the last commit; omitted if there is none.")
          @Nullable Long lastRevision) {
    static BucketJson of(Timeline.Bucket bucket) {
      Revision last = bucket.last();
      return new BucketJson(
          bucket.from(), bucket.to(), bucket.commits(), last == null ? null : last.value());
    }
  }
}
