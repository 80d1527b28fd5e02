package io.varve.client;

import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the JSON of the server's responses. Unknown members are ignored, so that the server may add
 * new ones. All methods throw {@link tools.jackson.core.JacksonException} or {@link
 * IllegalArgumentException} if a member is missing or has another form.
 */
final class ResponseJson {
  /**
   * The mapper for the JSON of the API. It accepts strings of any length, because the server
   * decides how large a response may be.
   */
  static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                  .build())
          .build();

  private static final String BASE64 = "base64";
  private static final String REVISION = "revision";
  private static final String DURABLE_REVISION = "durableRevision";

  private ResponseJson() {}

  static JsonNode parse(byte[] json) {
    return object(MAPPER.readTree(json));
  }

  static JsonNode parse(String json) {
    return object(MAPPER.readTree(json));
  }

  private static JsonNode object(JsonNode node) {
    if (!node.isObject()) {
      throw new IllegalArgumentException("not an object");
    }
    return node;
  }

  /** Returns the member, or null if it is missing or is null itself. */
  private static @Nullable JsonNode optional(JsonNode object, String name) {
    JsonNode member = object.get(name);
    return member == null || member.isNull() ? null : member;
  }

  static long number(JsonNode object, String name) {
    return object.required(name).longValue();
  }

  static @Nullable Long numberOrNull(JsonNode object, String name) {
    JsonNode member = optional(object, name);
    return member == null ? null : member.longValue();
  }

  static String text(JsonNode object, String name) {
    return object.required(name).stringValue();
  }

  static @Nullable String textOrNull(JsonNode object, String name) {
    JsonNode member = optional(object, name);
    return member == null ? null : member.stringValue();
  }

  private static String textOr(JsonNode object, String name, String otherwise) {
    String text = textOrNull(object, name);
    return text == null ? otherwise : text;
  }

  static boolean isTrue(JsonNode object, String name) {
    JsonNode member = optional(object, name);
    return member != null && member.booleanValue();
  }

  /** Converts the elements of an array. Returns an empty list if the array is missing or null. */
  static <T> List<T> list(JsonNode array, Function<JsonNode, T> item) {
    return array.valueStream().map(item).toList();
  }

  private static byte[] bytes(JsonNode node) {
    return node.isObject()
        ? Base64.getDecoder().decode(text(node, BASE64))
        : Utf8.encode(node.stringValue());
  }

  static VarveKey key(JsonNode object) {
    return VarveKey.of(bytes(object.required("key")));
  }

  static @Nullable VarveKey keyOrNull(JsonNode object, String name) {
    JsonNode key = optional(object, name);
    return key == null ? null : VarveKey.of(bytes(key));
  }

  static VarveValue value(JsonNode object) {
    return VarveValue.wrap(bytes(object.required("value")), textOrNull(object, "contentType"))
        .expiringAt(expiresAt(object));
  }

  static @Nullable Instant expiresAt(JsonNode object) {
    String time = textOrNull(object, "expiresAt");
    return time == null ? null : Instant.parse(time);
  }

  static VarveEntry entry(JsonNode entry, String storeId) {
    return new VarveEntry(key(entry), value(entry), number(entry, REVISION), storeId);
  }

  /**
   * Reads a node's view of its cluster.
   *
   * @throws IllegalArgumentException if the node has no view yet
   */
  static ClusterView cluster(JsonNode response) {
    Map<String, String> members = new LinkedHashMap<>();
    for (JsonNode member : response.required("members")) {
      members.put(text(member, "id"), text(member, "http"));
    }
    if (members.isEmpty() && response.has("node")) {
      throw new IllegalArgumentException("The cluster is being formed.");
    }
    return members.isEmpty()
        ? ClusterView.STANDALONE
        : new ClusterView(
            text(response, "node"),
            number(response, "term"),
            textOrNull(response, "leader"),
            members);
  }

  /**
   * A page of a scan.
   *
   * @param items entries or keys
   * @param next the token of the next page; null on the last
   */
  record Page<T>(List<T> items, @Nullable String next) {}

  static <T> Page<T> page(JsonNode page, String member, Function<JsonNode, T> item) {
    return new Page<>(list(page.required(member), item), textOrNull(page, "nextPageToken"));
  }

  static PutResult put(JsonNode response, String storeId) {
    return new PutResult(
        number(response, REVISION), response.required("created").booleanValue(), storeId);
  }

  static DeleteResult deleted(JsonNode response) {
    return new DeleteResult(
        number(response, REVISION), response.required("deleted").booleanValue());
  }

  static KeyHistory history(JsonNode history) {
    return new KeyHistory(
        key(history),
        list(history.required("versions"), ResponseJson::version),
        isTrue(history, "more"));
  }

  private static VarveVersion version(JsonNode version) {
    return new VarveVersion(
        number(version, REVISION),
        isTrue(version, "deleted") ? null : value(version),
        Instant.parse(text(version, "time")),
        textOrNull(version, "author"),
        textOrNull(version, "message"));
  }

  static ConditionalTransactionResult oneShot(JsonNode response, String storeId) {
    return new ConditionalTransactionResult(
        response.required("succeeded").booleanValue(),
        number(response, REVISION),
        number(response, DURABLE_REVISION),
        results(response, storeId));
  }

  static OperationResults results(JsonNode response, String storeId) {
    return new OperationResults(
        list(response.required("results"), result -> result(result, storeId)));
  }

  private static OperationResult result(JsonNode result, String storeId) {
    String operation = result.propertyNames().iterator().next();
    JsonNode content = result.required(operation);
    return switch (operation) {
      case "get" -> {
        JsonNode entry = optional(content, "entry");
        yield new OperationResult.Got(entry == null ? null : entry(entry, storeId));
      }
      case "put" -> {
        String made = textOrNull(content, "key");
        yield made == null ? new OperationResult.Written() : new OperationResult.Appended(made);
      }
      case "delete" -> new OperationResult.Deleted(isTrue(content, "deleted"));
      case "scan" ->
          new OperationResult.Scanned(entries(content, storeId), isTrue(content, "more"));
      case "add" -> new OperationResult.Added(number(content, "value"));
      case "count" -> new OperationResult.Counted(number(content, "keys"));
      case "touch" -> new OperationResult.Touched(isTrue(content, "touched"));
      case "enqueue" -> new OperationResult.Enqueued(content.required("id").stringValue());
      case "acknowledge", "fence" -> new OperationResult.Written();
      case "pop" -> popped(content, storeId);
      case "deleteRange" -> deletedRange(content);
      default -> throw new IllegalArgumentException("an unknown operation");
    };
  }

  private static List<VarveEntry> entries(JsonNode content, String storeId) {
    return list(content.required("entries"), entry -> entry(entry, storeId));
  }

  static OperationResult.Popped popped(JsonNode content, String storeId) {
    return new OperationResult.Popped(entries(content, storeId), isTrue(content, "more"));
  }

  static OperationResult.RangeDeleted deletedRange(JsonNode content) {
    return new OperationResult.RangeDeleted(number(content, "keys"), isTrue(content, "more"));
  }

  /** Reads an entry of a response to {@code changedSince}: a key that was put or deleted. */
  static ChangedEntry changed(JsonNode entry) {
    return new ChangedEntry(key(entry), valueOrNull(entry), number(entry, REVISION));
  }

  static KeyDifference difference(JsonNode difference, String storeId) {
    VarveKey key = key(difference);
    return new KeyDifference(
        key,
        side(key, optional(difference, "before"), storeId),
        side(key, optional(difference, "after"), storeId));
  }

  private static @Nullable VarveEntry side(VarveKey key, @Nullable JsonNode side, String storeId) {
    return side == null ? null : new VarveEntry(key, value(side), number(side, REVISION), storeId);
  }

  static RevertResult reverted(JsonNode response) {
    return new RevertResult(
        number(response, REVISION),
        number(response, "revertedTo"),
        number(response, "added"),
        number(response, "changed"),
        number(response, "removed"),
        response.path("leftAlone").asLong(0),
        isTrue(response, "jobsLeftAlone"),
        number(response, "bytes"),
        isTrue(response, "tooLarge"),
        list(response.path("firstKeys"), key -> VarveKey.of(bytes(key))),
        new RevertResult.LeftOut(
            list(
                response.path("skipped"),
                range -> Scan.range(keyOrNull(range, "start"), keyOrNull(range, "end"))),
            response.path("skippedRanges").asInt(0),
            isTrue(response, "partial")));
  }

  static CommitInfo commitInfo(JsonNode commit) {
    return new CommitInfo(
        number(commit, REVISION),
        Instant.parse(text(commit, "time")),
        textOrNull(commit, "author"),
        textOrNull(commit, "message"));
  }

  static LogEntry logEntry(JsonNode commit) {
    return new LogEntry(
        number(commit, REVISION),
        Instant.parse(text(commit, "time")),
        textOrNull(commit, "author"),
        textOrNull(commit, "message"),
        list(commit.required("put"), key -> VarveKey.of(bytes(key))),
        list(commit.required("deleted"), key -> VarveKey.of(bytes(key))),
        isTrue(commit, "more"),
        numberOrNull(commit, "keyCount"));
  }

  static Timeline timeline(JsonNode response) {
    return new Timeline(
        number(response, "commits"),
        number(response, "oldestRevision"),
        list(response.required("buckets"), ResponseJson::bucket),
        isTrue(response, "partial"));
  }

  private static Timeline.Bucket bucket(JsonNode bucket) {
    return new Timeline.Bucket(
        Instant.parse(text(bucket, "from")),
        Instant.parse(text(bucket, "to")),
        number(bucket, "commits"),
        numberOrNull(bucket, "lastRevision"));
  }

  static BatchResult batch(JsonNode response) {
    return new BatchResult(
        number(response, REVISION),
        number(response, DURABLE_REVISION),
        number(response, "operations"),
        list(response.path("generatedKeys"), JsonNode::stringValue));
  }

  /**
   * Reads a chunk of a bulk load. {@code before} is the part of the load that was committed
   * earlier.
   */
  static BulkChunk chunk(JsonNode line, BulkResult before) {
    long operations = number(line, "operations");
    JsonNode rate = optional(line, "opsPerSecond");
    return new BulkChunk(
        before.chunks() + 1,
        operations,
        number(line, REVISION),
        rate == null ? 0 : rate.doubleValue(),
        before.operations() + operations);
  }

  /** Reads the changes from a commit of a watch, or from a part of a commit. */
  static List<WatchEvent.Change> changes(JsonNode commit) {
    return list(commit.required("changes"), ResponseJson::change);
  }

  private static WatchEvent.Change change(JsonNode change) {
    JsonNode previous = optional(change, "previous");
    return new WatchEvent.Change(
        key(change),
        isTrue(change, "deleted"),
        valueOrNull(change),
        previous == null ? null : previous(previous));
  }

  /** Reads the renewals from a commit of a watch, or from a part of a commit. */
  static List<WatchEvent.Renewal> renewals(JsonNode commit) {
    return list(commit.path("renewals"), ResponseJson::renewal);
  }

  private static WatchEvent.Renewal renewal(JsonNode renewal) {
    return new WatchEvent.Renewal(key(renewal), expiresAt(renewal), change(renewal).previous());
  }

  private static WatchEvent.Previous previous(JsonNode previous) {
    return isTrue(previous, "pruned")
        ? new WatchEvent.Previous(0, null)
        : new WatchEvent.Previous(number(previous, REVISION), valueOrNull(previous));
  }

  private static @Nullable VarveValue valueOrNull(JsonNode object) {
    return optional(object, "value") == null ? null : value(object);
  }

  /** Reads the deleted ranges from a commit of a watch, or from a part of a commit. */
  static List<WatchEvent.DeletedRange> deletedRanges(JsonNode commit) {
    return list(
        commit.path("deletedRanges"),
        range -> new WatchEvent.DeletedRange(keyOrNull(range, "start"), keyOrNull(range, "end")));
  }

  /** Reads a commit of a watch, with the changes of all its parts. */
  static WatchEvent.Commit commit(
      JsonNode commit,
      List<WatchEvent.DeletedRange> deletedRanges,
      List<WatchEvent.Change> changes,
      List<WatchEvent.Renewal> renewals,
      String storeId) {
    return new WatchEvent.Commit(
        storeId,
        number(commit, REVISION),
        Instant.parse(text(commit, "time")),
        textOrNull(commit, "transactionId"),
        textOrNull(commit, "label"),
        textOrNull(commit, "author"),
        textOrNull(commit, "message"),
        list(commit.path("origins"), JsonNode::asString),
        deletedRanges,
        changes,
        renewals);
  }

  static CommitOutcome.Committed committed(JsonNode response) {
    return new CommitOutcome.Committed(
        number(response, REVISION),
        number(response, DURABLE_REVISION),
        list(response.path("generatedKeys"), JsonNode::stringValue));
  }

  static ClientTransactionStatus status(JsonNode response) {
    return new ClientTransactionStatus(
        text(response, "id"),
        ClientTransactionState.valueOf(text(response, "state")),
        numberOrNull(response, REVISION));
  }

  /** Reads the conflicts of a transaction; empty if the problem names none. */
  static List<VarveConflict> conflicts(JsonNode problem) {
    return list(problem.path("conflicts"), ResponseJson::conflict);
  }

  private static VarveConflict conflict(JsonNode conflict) {
    return new VarveConflict(
        keyOrNull(conflict, "key"),
        text(conflict, "kind"),
        number(conflict, "snapshotRevision"),
        number(conflict, "conflictRevision"));
  }

  static Problem problem(int status, JsonNode problem) {
    Map<String, Object> members = MAPPER.treeToValue(problem, new TypeReference<>() {});
    members.values().removeIf(Objects::isNull);
    return new Problem(
        status,
        text(problem, "code"),
        textOr(problem, "detail", textOr(problem, "title", "")),
        isTrue(problem, "retryable"),
        members);
  }

  /** Returns the problem in a line of a stream, or null if it is an ordinary line. */
  static @Nullable Problem problemInLine(JsonNode line) {
    JsonNode problem = optional(line, "problem");
    JsonNode told = problem == null ? line : problem;
    if (optional(told, "code") == null) {
      return null;
    }
    JsonNode status = optional(told, "status");
    return problem(status == null ? 0 : status.intValue(), told);
  }
}
