package io.varve.client.internal;

import io.varve.client.VarveKey;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A JSON object in a request, which omits the members that are null. Jackson's binding is not used,
 * because loading it would slow down short programs, such as {@code varve put}.
 */
public final class JsonBody extends ObjectNode {
  private static final long serialVersionUID = 1L;

  JsonBody() {
    super(JsonNodeFactory.instance);
  }

  public static JsonBody of(String name, @Nullable Object member) {
    return new JsonBody().and(name, member);
  }

  /** Adds a member, unless it is null. A duration, a time or a constant is written as its text. */
  public JsonBody and(String name, @Nullable Object member) {
    if (member instanceof VarveKey key) {
      set(name, RequestJson.text(key.bytes()));
    } else if (member instanceof JsonNode node) {
      set(name, node);
    } else if (member instanceof Long || member instanceof Integer) {
      put(name, ((Number) member).longValue());
    } else if (member instanceof Boolean flag) {
      put(name, flag);
    } else if (member != null) {
      put(name, member.toString());
    }
    return this;
  }

  /** Adds a member only if it is true. */
  JsonBody flag(String name, boolean isSet) {
    return isSet ? and(name, true) : this;
  }

  public byte[] bytes() {
    return ResponseJson.MAPPER.writeValueAsBytes(this);
  }
}
