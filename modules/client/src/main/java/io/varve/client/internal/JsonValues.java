package io.varve.client.internal;

import io.varve.client.FailureKind;
import io.varve.client.TransactionView;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.VarveValue;
import java.util.Objects;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;

/** Converts between objects and JSON values. */
public final class JsonValues {
  private JsonValues() {}

  public static VarveValue write(JsonMapper mapper, Object value) {
    if (value instanceof VarveValue) {
      throw new IllegalArgumentException("A VarveValue needs no conversion. Pass it to put.");
    }
    try {
      byte[] json = mapper.writeValueAsBytes(Objects.requireNonNull(value, "value"));
      return VarveValue.of(json, "application/json");
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "Cannot write a " + value.getClass().getName() + " as JSON.", e);
    }
  }

  /** Converts a JSON value to an object. Error messages refer to the value as {@code what}. */
  public static <T> T read(JsonMapper mapper, VarveValue value, Class<T> type, String what) {
    T result;
    try {
      // With Jackson's defaults, an update would store rounded numbers.
      result =
          mapper
              .readerFor(type)
              .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
              .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
              .readValue(value.bytes());
    } catch (InvalidDefinitionException e) {
      throw new IllegalArgumentException("Cannot read any JSON as a " + type.getName() + '.', e);
    } catch (JacksonException e) { // not kept as the cause, which may quote the value
      StringBuilder path = new StringBuilder("$");
      for (JacksonException.Reference step : e.getPath()) {
        String property = step.getPropertyName();
        path.append(property == null ? "[" + step.getIndex() + "]" : "." + property);
      }
      throw mismatch(what, type, e.getClass().getSimpleName() + " at " + path);
    }
    if (result == null) {
      throw mismatch(what, type, "it is null");
    }
    return result;
  }

  public static <T> T read(JsonMapper mapper, VarveEntry entry, Class<T> type) {
    return read(mapper, entry.value(), type, "The value of key " + entry.key());
  }

  /**
   * Replaces the value of an entry in a transaction. Keeps the expiry of the entry, and the fields
   * that {@code type} does not know.
   */
  public static <T> T update(
      TransactionView transaction, VarveEntry entry, Class<T> type, UnaryOperator<T> function) {
    JsonMapper mapper = transaction.jsonMapper();
    T current = read(mapper, entry, type);
    VarveValue before = write(mapper, current); // the function may change the object
    T next = function.apply(current);
    VarveValue json = withUnknownFields(mapper, entry, before, transaction.toJson(next), type);
    String contentType = entry.value().contentType();
    transaction.put(
        entry.key(),
        (contentType.contains("json") ? json.as(contentType) : json)
            .expiringAt(entry.value().expiresAt().orElse(null)));
    return next;
  }

  private static VarveValue withUnknownFields(
      JsonMapper mapper, VarveEntry entry, VarveValue before, VarveValue after, Class<?> type) {
    String what = "The value of key " + entry.key();
    JsonNode written = tree(mapper, after);
    JsonNode merged =
        UnknownFields.merge(tree(mapper, entry.value()), tree(mapper, before), written)
            .orElseThrow(() -> wouldLoseFields(what, type));
    if (merged.equals(written)) {
      return after;
    }
    VarveValue result =
        VarveValue.of(ResponseJson.MAPPER.writeValueAsBytes(merged), after.contentType());
    // A kept field may be an alias, which would override the new value.
    if (!tree(mapper, write(mapper, read(mapper, result, type, what)))
        .equals(tree(mapper, write(mapper, read(mapper, after, type, what))))) {
      throw wouldLoseFields(what, type);
    }
    return result;
  }

  private static JsonNode tree(JsonMapper mapper, VarveValue value) {
    return mapper
        .reader()
        .with(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
        .readTree(value.bytes());
  }

  private static VarveException wouldLoseFields(String what, Class<?> type) {
    String detail =
        what
            + " has fields that "
            + type.getName()
            + " does not know, and this update cannot keep them. Add the fields to the class, or"
            + " update the value as a JsonNode.";
    return new VarveException(
        VarveProblem.of(0, VarveProblem.JSON_MISMATCH, detail, false), FailureKind.REFUSED, null);
  }

  private static VarveException mismatch(String what, Class<?> type, String why) {
    String detail =
        what
            + " is not the JSON of a "
            + type.getName()
            + " ("
            + why
            + "). Correct the value, or read it as another type.";
    return new VarveException(
        VarveProblem.of(0, VarveProblem.JSON_MISMATCH, detail, false), FailureKind.REFUSED, null);
  }
}
