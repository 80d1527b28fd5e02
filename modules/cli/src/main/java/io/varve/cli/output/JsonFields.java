package io.varve.cli.output;

import io.varve.client.VarveKey;
import io.varve.client.VarveValue;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A JSON object in the form of the HTTP API, which omits null and false. Jackson's binding is not
 * used, because loading it would slow down the start of a command.
 */
public final class JsonFields extends ObjectNode {
  private static final long serialVersionUID = 1L;

  public JsonFields() {
    super(JsonNodeFactory.instance);
  }

  public static JsonFields of(String name, @Nullable Object field) {
    return new JsonFields().and(name, field);
  }

  /**
   * Adds a field, unless it is null or false. A value also adds its content type and its expiry.
   */
  public JsonFields and(String name, @Nullable Object field) {
    if (field instanceof VarveValue value) {
      set(name, KeyEscaping.toJson(value.bytes()));
      return and("contentType", value.declaredContentType().orElse(null))
          .and("expiresAt", value.expiresAt().orElse(null));
    } else if (field != null && !field.equals(false)) {
      set(name, node(field));
    }
    return this;
  }

  private JsonNode node(Object field) {
    return switch (field) {
      case VarveKey key -> KeyEscaping.toJson(key.bytes());
      case Long _, Integer _ -> numberNode(((Number) field).longValue());
      case Boolean flag -> booleanNode(flag);
      case List<?> items -> arrayNode().addAll(items.stream().map(this::node).toList());
      case JsonNode node -> node;
      default -> stringNode(field.toString());
    };
  }

  /** Parses a response that the client has kept as text. */
  public static ObjectNode parse(String json) {
    return JsonMapper.shared().readTree(json).asObject();
  }
}
