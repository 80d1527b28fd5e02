package io.varve.client;

import io.varve.client.history.ChangedEntry;
import io.varve.client.history.CommitSummary;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.KeyHistory;
import io.varve.client.history.KeyVersion;
import io.varve.client.internal.EntityTag;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.RequestJson;
import io.varve.client.internal.json.ResponseJson;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads entries below a base path of the API. The path belongs either to the store or to a
 * transaction.
 *
 * @param send sends a request, with its retries
 * @param point the query parameters that select a state of the past, or both states of a diff; null
 *     for the newest
 */
record HttpEntryReader(
    ClientContext context, Function<Call, Response> send, String base, @Nullable String point)
    implements EntryReader {
  private static final String SKIP_MISSING = "skipMissing";
  private static final int MIN_COMMITS = 20;
  private static final int MAX_COMMITS = 1_000;

  @Override
  public JsonMapper jsonMapper() {
    return context.jsonMapper();
  }

  @Override
  public Optional<VarveEntry> get(VarveKey key) {
    String query = new RequestPaths.Query().addAll(point).toString();
    Response response =
        send.apply(
            Call.read(RequestPaths.key(base, key) + query).expecting(VarveProblem.KEY_NOT_FOUND));
    if (!response.isSuccess()) {
      return Optional.empty();
    }
    long revision = response.header("ETag").map(EntityTag::revisionOf).orElse(0L);
    return Optional.of(
        new VarveEntry(key, response.value(VarveValue::wrap), revision, response.storeId()));
  }

  @Override
  public Map<VarveKey, VarveEntry> getAllByKey(Collection<VarveKey> keys) {
    if (point != null || keys.isEmpty()) { // a past state cannot change between requests
      return present(keys.stream().distinct().map(this::get));
    }
    var reads = new ConditionalTransaction(List.of(), gets(keys), List.of(), null);
    Response response =
        send.apply(Call.of("POST", base + "/txn", Call.Kind.SAFE).json(RequestJson.of(reads)));
    return byKey(response.readOfStore(ResponseJson::results));
  }

  static List<VarveOperation> gets(Collection<VarveKey> keys) {
    return keys.stream().distinct().<VarveOperation>map(VarveOperation.Get::new).toList();
  }

  /** Returns the entries that {@link #gets} have found. */
  static Map<VarveKey, VarveEntry> byKey(OperationResults results) {
    return present(IntStream.range(0, results.list().size()).mapToObj(results::entry));
  }

  private static Map<VarveKey, VarveEntry> present(Stream<Optional<VarveEntry>> found) {
    Map<VarveKey, VarveEntry> entries = new LinkedHashMap<>();
    found.flatMap(Optional::stream).forEach(entry -> entries.put(entry.key(), entry));
    return Collections.unmodifiableMap(entries);
  }

  @Override
  public Stream<VarveEntry> scan(VarveScan scan) {
    return entries(scan, null, ResponseJson::entry);
  }

  @Override
  public Stream<VarveKey> keys(VarveScan scan) {
    return entries(scan, "keysOnly=true", (node, storeId) -> ResponseJson.key(node));
  }

  @Override
  public long count(VarveScan range) {
    return send.apply(Call.read(base + "/count" + RequestPaths.scan(range, point)))
        .read(response -> ResponseJson.number(response, "keys"));
  }

  /**
   * Returns the keys of a range that were written or deleted after {@code revision}, page by page.
   */
  Stream<ChangedEntry> changedSince(VarveScan scan, long revision) {
    return entries(scan, "changedSince=" + revision, (node, storeId) -> changed(node));
  }

  /**
   * Returns the keys of a range that differ between two states, with their values, page by page.
   */
  Stream<KeyDifference> diff(VarveScan scan, boolean skipsMissing) {
    return differences(scan, true, skipsMissing, HttpEntryReader::difference);
  }

  /** Returns the keys of a range that differ between two states, page by page. */
  Stream<VarveKey> diffKeys(VarveScan scan, boolean skipsMissing) {
    return differences(scan, false, skipsMissing, (node, storeId) -> ResponseJson.key(node));
  }

  private <T> Stream<T> differences(
      VarveScan scan,
      boolean withValues,
      boolean skipsMissing,
      BiFunction<JsonNode, String, T> item) {
    Consumer<RequestPaths.Query> options =
        query -> query.addFlag("values", withValues).addFlag(SKIP_MISSING, skipsMissing);
    return pages("/diff", "differences", scan, options, item);
  }

  /** Returns the commits that changed a range, newest first, page by page. */
  Stream<CommitSummary> log(VarveScan range, boolean withRenewals) {
    Function<@Nullable Integer, RequestPaths.Query> query =
        limit ->
            RequestPaths.scan(range, null).add("limit", limit).addFlag("renewals", withRenewals);
    // Each page costs the server a pass over the keys of a flush, so long lists get long pages.
    Function<JsonNode, Integer> nextLimit =
        page ->
            Objects.requireNonNullElse(
                range.pageSize(),
                Math.max(MIN_COMMITS, Math.min(8 * page.path("commits").size(), MAX_COMMITS)));
    return follow(
        "/log" + query.apply(range.pageSize()),
        page ->
            Optional.ofNullable(ResponseJson.numberOrNull(page, "next"))
                .map(next -> "/log" + query.apply(nextLimit.apply(page)).add("before", next)),
        "commits",
        (node, storeId) -> JsonBinding.to(CommitSummary.class).apply(node));
  }

  /** Returns the keys of a range that one commit changed, with their values, page by page. */
  Stream<KeyDifference> changes(long revision, VarveScan range, boolean skipsMissing) {
    String path = "/revisions/" + revision + "/changes";
    Function<VarveScan, String> target =
        rest ->
            path
                + RequestPaths.scan(rest, null)
                    .addFlag(SKIP_MISSING, skipsMissing)
                    .add("limit", range.pageSize());
    return follow(
        target.apply(range),
        page ->
            Optional.ofNullable(ResponseJson.keyOrNull(page, "next"))
                .map(next -> target.apply(VarveScan.range(next, range.upperBound()))),
        "differences",
        HttpEntryReader::difference);
  }

  /** Scans a range with an encoded query parameter such as {@code changedSince=5}, or with none. */
  private <T> Stream<T> entries(
      VarveScan scan, @Nullable String option, BiFunction<JsonNode, String, T> item) {
    return pages("/entries", "entries", scan, query -> query.addAll(option), item);
  }

  /**
   * Requests one page after another from {@code path}, and returns the items of all pages. {@code
   * member} is the name of the JSON field that contains the items of a page. {@code options} adds
   * further query parameters to the URL of every request.
   */
  private <T> Stream<T> pages(
      String path,
      String member,
      VarveScan scan,
      Consumer<RequestPaths.Query> options,
      BiFunction<JsonNode, String, T> item) {
    Function<RequestPaths.Query, String> target =
        query -> {
          options.accept(query.add("limit", scan.pageSize()));
          return path + query;
        };
    return follow(
        target.apply(RequestPaths.scan(scan, point)),
        page ->
            Optional.ofNullable(ResponseJson.textOrNull(page, "nextPageToken"))
                .map(token -> target.apply(new RequestPaths.Query().add("pageToken", token))),
        member,
        item);
  }

  /**
   * Returns the items of all pages. Each page is fetched when the previous page has been consumed.
   *
   * @param first the path and the query of the first page
   * @param next returns the path and the query that follow a page; empty for the last page
   * @param item converts an item of a page, with the id of its store
   */
  private <T> Stream<T> follow(
      String first,
      Function<JsonNode, Optional<String>> next,
      String member,
      BiFunction<JsonNode, String, T> item) {
    record Page<I>(List<I> items, Optional<String> next) {}
    Function<String, Page<T>> fetch =
        target -> {
          Response response = send.apply(Call.read(base + target));
          String storeId = response.storeId();
          Function<JsonNode, T> reader = node -> item.apply(node, storeId);
          return response.read(
              page ->
                  new Page<>(ResponseJson.list(page.required(member), reader), next.apply(page)));
        };
    return Stream.iterate(
            Optional.of(new Page<T>(List.of(), Optional.of(first))),
            Optional::isPresent,
            page -> page.flatMap(Page::next).map(fetch))
        .flatMap(page -> page.orElseThrow().items().stream());
  }

  static KeyHistory history(JsonNode history) {
    return new KeyHistory(
        ResponseJson.key(history),
        ResponseJson.list(history.required("versions"), HttpEntryReader::version),
        ResponseJson.isTrue(history, "more"));
  }

  private static KeyVersion version(JsonNode version) {
    return new KeyVersion(
        ResponseJson.number(version, "revision"),
        ResponseJson.isTrue(version, "deleted") ? null : ResponseJson.value(version),
        Instant.parse(ResponseJson.text(version, "time")),
        ResponseJson.textOrNull(version, "author"),
        ResponseJson.textOrNull(version, "message"));
  }

  /** Reads an entry of a response to {@code changedSince}: a key that was put or deleted. */
  private static ChangedEntry changed(JsonNode entry) {
    return new ChangedEntry(
        ResponseJson.key(entry),
        ResponseJson.valueOrNull(entry),
        ResponseJson.number(entry, "revision"));
  }

  private static KeyDifference difference(JsonNode difference, String storeId) {
    VarveKey key = ResponseJson.key(difference);
    return new KeyDifference(
        key,
        side(key, ResponseJson.optional(difference, "before"), storeId),
        side(key, ResponseJson.optional(difference, "after"), storeId));
  }

  private static @Nullable VarveEntry side(VarveKey key, @Nullable JsonNode side, String storeId) {
    return side == null
        ? null
        : new VarveEntry(
            key, ResponseJson.value(side), ResponseJson.number(side, "revision"), storeId);
  }
}
