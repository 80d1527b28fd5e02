package io.varve.client.internal.json;

import io.varve.client.CommitOutcome;
import io.varve.client.ConditionalTransaction;
import io.varve.client.DeleteResult;
import io.varve.client.OperationResult;
import io.varve.client.OperationResults;
import io.varve.client.PutResult;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveProblem;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.internal.Utf8;
import java.time.Instant;
import java.util.Base64;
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
public final class ResponseJson {
  /**
   * The mapper for the JSON of the API. It accepts strings of any length, because the server
   * decides how large a response may be.
   */
  public static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                  .build())
          .build();

  private static final String REVISION = "revision";
  private static final String DURABLE_REVISION = "durableRevision";

  private ResponseJson() {}

  public static JsonNode parse(byte[] json) {
    return object(MAPPER.readTree(json));
  }

  public static JsonNode parse(String json) {
    return object(MAPPER.readTree(json));
  }

  private static JsonNode object(JsonNode node) {
    if (!node.isObject()) {
      throw new IllegalArgumentException("not an object");
    }
    return node;
  }

  /** Returns the member, or null if it is missing or is null itself. */
  public static @Nullable JsonNode optional(JsonNode object, String name) {
    JsonNode member = object.get(name);
    return member == null || member.isNull() ? null : member;
  }

  public static long number(JsonNode object, String name) {
    return object.required(name).longValue();
  }

  public static @Nullable Long numberOrNull(JsonNode object, String name) {
    JsonNode member = optional(object, name);
    return member == null ? null : member.longValue();
  }

  public static String text(JsonNode object, String name) {
    return object.required(name).stringValue();
  }

  public static @Nullable String textOrNull(JsonNode object, String name) {
    JsonNode member = optional(object, name);
    return member == null ? null : member.stringValue();
  }

  public static boolean isTrue(JsonNode object, String name) {
    JsonNode member = optional(object, name);
    return member != null && member.booleanValue();
  }

  /** Converts the elements of an array. Returns an empty list if the array is missing or null. */
  public static <T> List<T> list(JsonNode array, Function<JsonNode, T> item) {
    return array.valueStream().map(item).toList();
  }

  private static byte[] bytes(JsonNode node) {
    return node.isObject()
        ? Base64.getDecoder().decode(text(node, "base64"))
        : Utf8.encode(node.stringValue());
  }

  public static VarveKey key(JsonNode object) {
    return asKey(object.required("key"));
  }

  static VarveKey asKey(JsonNode key) {
    return VarveKey.of(bytes(key));
  }

  /** Reads an object with {@code start} and {@code end}, either of which may be missing. */
  public static VarveScan range(JsonNode range) {
    return VarveScan.range(keyOrNull(range, "start"), keyOrNull(range, "end"));
  }

  public static DeleteResult deleted(JsonNode response) {
    return new DeleteResult(
        number(response, REVISION), response.required("deleted").booleanValue());
  }

  public static @Nullable VarveKey keyOrNull(JsonNode object, String name) {
    JsonNode key = optional(object, name);
    return key == null ? null : VarveKey.of(bytes(key));
  }

  public static VarveValue value(JsonNode object) {
    return VarveValue.of(bytes(object.required("value")), textOrNull(object, "contentType"))
        .expiringAt(timeOrNull(object, "expiresAt"));
  }

  public static @Nullable Instant timeOrNull(JsonNode object, String name) {
    String time = textOrNull(object, name);
    return time == null ? null : Instant.parse(time);
  }

  public static VarveEntry entry(JsonNode entry, String storeId) {
    return new VarveEntry(key(entry), value(entry), number(entry, REVISION), storeId);
  }

  public static PutResult put(JsonNode response, String storeId) {
    return new PutResult(
        number(response, REVISION), response.required("created").booleanValue(), storeId);
  }

  public static ConditionalTransaction.Result oneShot(JsonNode response, String storeId) {
    return new ConditionalTransaction.Result(
        response.required("succeeded").booleanValue(),
        number(response, REVISION),
        number(response, DURABLE_REVISION),
        results(response, storeId));
  }

  public static OperationResults results(JsonNode response, String storeId) {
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
      case "increment", "acknowledge", "fence" -> new OperationResult.Written();
      case "pop" -> new OperationResult.Popped(entries(content, storeId), isTrue(content, "more"));
      case "deleteRange" ->
          new OperationResult.RangeDeleted(number(content, "keys"), isTrue(content, "more"));
      default -> throw new IllegalArgumentException("an unknown operation");
    };
  }

  public static List<VarveEntry> entries(JsonNode content, String storeId) {
    return list(content.required("entries"), entry -> entry(entry, storeId));
  }

  public static @Nullable VarveValue valueOrNull(JsonNode object) {
    return optional(object, "value") == null ? null : value(object);
  }

  public static CommitOutcome.Committed committed(JsonNode response) {
    return new CommitOutcome.Committed(
        number(response, REVISION),
        number(response, DURABLE_REVISION),
        list(response.path("generatedKeys"), JsonNode::stringValue));
  }

  public static VarveProblem problem(int status, JsonNode problem) {
    Map<String, Object> members = MAPPER.treeToValue(problem, new TypeReference<>() {});
    members.values().removeIf(Objects::isNull);
    return new VarveProblem(
        status,
        text(problem, "code"),
        problem.path("detail").stringValue(problem.path("title").stringValue("")),
        isTrue(problem, "retryable"),
        members);
  }

  /** Returns the problem in a line of a stream, or null if it is an ordinary line. */
  public static @Nullable VarveProblem problemInLine(JsonNode line) {
    JsonNode problem = optional(line, "problem");
    JsonNode told = problem == null ? line : problem;
    if (optional(told, "code") == null) {
      return null;
    }
    JsonNode status = optional(told, "status");
    return problem(status == null ? 0 : status.intValue(), told);
  }
}
