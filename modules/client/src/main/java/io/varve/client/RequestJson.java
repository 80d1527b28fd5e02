package io.varve.client;

import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.MinimalPrettyPrinter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Creates the JSON bodies of requests. */
final class RequestJson {
  private RequestJson() {}

  static byte[] of(OneShotRequest transaction) {
    ObjectNode body =
        object()
            .set("compare", array(transaction.conditions(), RequestJson::condition))
            .set("success", array(transaction.success(), RequestJson::operation))
            .set("failure", array(transaction.failure(), RequestJson::operation));
    return bytes(withText(body, "label", transaction.label()));
  }

  static byte[] of(List<? extends VarveOperation> operations) {
    return bytes(object().set("operations", array(operations, RequestJson::operation)));
  }

  /** Creates the range of a pop. */
  static byte[] of(VarveOperation.Pop pop) {
    return bytes(range(pop.range()));
  }

  static byte[] of(ClientTransactionOptions options) {
    ObjectNode body = withText(object(), "isolation", options.isolation());
    if (options.readOnly()) {
      body.put("readOnly", true);
    }
    body = withText(body, "timeout", options.timeout());
    body = withText(body, "label", options.label());
    return bytes(options.revision() == null ? body : body.put("revision", options.revision()));
  }

  /** Creates the generator for {@link #line}. */
  static JsonGenerator lines(OutputStream target) {
    return Json.MAPPER.writer().with(new MinimalPrettyPrinter("")).createGenerator(target);
  }

  /** Writes an operation as a line, with its line end. A put needs no tree: imports have many. */
  static void line(VarveOperation.Write operation, JsonGenerator lines) {
    if (operation instanceof VarveOperation.Put(VarveKey key, VarveValue value)
        && !value.isDescribed()
        && value.ttl() == null
        && value.expiresAt().isEmpty()) {
      lines.writeStartObject();
      lines.writeObjectPropertyStart("put");
      write("key", key.array(), lines);
      write("value", value.array(), lines);
      lines.writeEndObject();
      lines.writeEndObject();
    } else {
      lines.writeTree(operation(operation));
    }
    lines.writeRaw('\n');
    lines.flush();
  }

  private static void write(String name, byte[] bytes, JsonGenerator lines) {
    String text = Utf8.decode(bytes);
    if (text == null) {
      lines.writeObjectPropertyStart(name);
      lines.writeBinaryProperty("base64", bytes);
      lines.writeEndObject();
    } else {
      lines.writeStringProperty(name, text);
    }
  }

  private static byte[] bytes(ObjectNode body) {
    return Json.MAPPER.writeValueAsBytes(body);
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static <T> ArrayNode array(List<T> items, Function<? super T, ObjectNode> json) {
    return JsonNodeFactory.instance.arrayNode().addAll(items.stream().map(json).toList());
  }

  private static ObjectNode condition(VarveCondition condition) {
    return switch (condition) {
      case VarveCondition.Exists(VarveKey key, boolean exists) -> keyed(key).put("exists", exists);
      case VarveCondition.OfRevision(VarveKey key, VarveComparison comparison, long revision) ->
          keyed(key).set("revision", object().put(comparison.jsonName(), revision));
      case VarveCondition.OfValue(VarveKey key, VarveComparison comparison, VarveValue value) ->
          keyed(key).set("value", object().set(comparison.jsonName(), text(value.array())));
      case VarveCondition.OfCount(Scan range, VarveComparison comparison, long keys) ->
          object()
              .set("range", keys(range))
              .set("count", object().put(comparison.jsonName(), keys));
      case VarveCondition.Unchanged(Scan range, long revision) ->
          object().set("range", keys(range)).put("unchangedSince", revision);
    };
  }

  private static ObjectNode operation(VarveOperation operation) {
    return switch (operation) {
      case VarveOperation.Get(VarveKey key) -> step("get", keyed(key));
      case VarveOperation.Delete(VarveKey key) -> step("delete", keyed(key));
      case VarveOperation.Put(VarveKey key, VarveValue value) ->
          step("put", withValue(keyed(key), value));
      case VarveOperation.Append(String prefix, VarveValue value) -> {
        ObjectNode key = object().put("prefix", prefix).put("revision", true);
        yield step("put", withValue(object().set("key", key), value));
      }
      case VarveOperation.Touch(VarveKey key, Duration ttl) ->
          step("touch", withText(keyed(key), "ttl", ttl));
      case VarveOperation.Add(VarveKey key, long delta) ->
          step("add", keyed(key).put("delta", delta));
      case VarveOperation.ReadRange(Scan scan) -> step("scan", range(scan));
      case VarveOperation.Count(Scan range) -> step("count", keys(range));
      case VarveOperation.DeleteRange(Scan range) ->
          step("deleteRange", range == null ? object().put("all", true) : keys(range));
      case VarveOperation.Pop(Scan range) -> step("pop", range(range));
    };
  }

  private static ObjectNode step(String name, ObjectNode content) {
    return object().set(name, content);
  }

  private static ObjectNode keyed(VarveKey key) {
    return object().set("key", text(key.array()));
  }

  private static ObjectNode keys(Scan scan) {
    ObjectNode json = withKey(object(), "prefix", scan.prefix());
    return withKey(withKey(json, "start", scan.start()), "end", scan.end());
  }

  private static ObjectNode range(Scan scan) {
    ObjectNode json = keys(scan);
    if (scan.pageSize() != null) {
      json.put("limit", scan.pageSize());
    }
    return scan.reverse() ? json.put("reverse", true) : json;
  }

  private static ObjectNode withValue(ObjectNode json, VarveValue value) {
    json.set("value", text(value.array()));
    if (value.isDescribed()) {
      json.put("contentType", value.contentType());
    }
    return withText(
        withText(json, "ttl", value.ttl()), "expiresAt", value.expiresAt().orElse(null));
  }

  private static ObjectNode withKey(ObjectNode json, String name, @Nullable VarveKey key) {
    return key == null ? json : json.set(name, text(key.array()));
  }

  private static ObjectNode withText(ObjectNode json, String name, @Nullable Object value) {
    return value == null ? json : json.put(name, value.toString());
  }

  /** Returns a string if the bytes are UTF-8, and otherwise an object with base64. */
  private static JsonNode text(byte[] bytes) {
    String text = Utf8.decode(bytes);
    return text == null ? object().put("base64", bytes) : JsonNodeFactory.instance.stringNode(text);
  }
}
