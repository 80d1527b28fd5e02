package io.varve.web.data.write;

import io.varve.model.Key;
import io.varve.model.KeyRanges;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Removes erased values from stored responses. */
public final class ResponseRedaction {
  private ResponseRedaction() {}

  /**
   * Returns the content of an idempotency record without the values of {@code keys}. A response
   * that contains such a value is replaced by an expired response of the same length, so its
   * request still runs only once. Other content is returned unchanged.
   */
  public static byte[] apply(byte[] content, KeyRanges keys) {
    StoredResponse stored = StoredResponse.decodeIfResponse(content);
    return stored != null && hasValueOf(stored.template(), keys)
        ? stored.withoutBody().encode()
        : content;
  }

  private static boolean hasValueOf(byte[] template, KeyRanges keys) {
    // A zero stands for a revision, or for a part of a generated key.
    String json = new String(template, StandardCharsets.UTF_8);
    if (!json.contains("\"value\"")) {
      return false;
    }
    try {
      return JsonMapper.shared().readTree(json.replace('\0', '0')).findParents("value").stream()
          .anyMatch(entry -> mayBeOf(entry.path("key"), keys));
    } catch (JacksonException _) {
      return true;
    }
  }

  private static boolean mayBeOf(JsonNode key, KeyRanges keys) {
    if (key.isMissingNode()) {
      return false; // the sum of an add, which a queue must be able to read again
    }
    return keys.contains(
        Key.wrap(
            key.isString()
                ? key.stringValue().getBytes(StandardCharsets.UTF_8)
                : key.path("base64").binaryValue()));
  }
}
