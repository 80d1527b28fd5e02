package io.varve.client;

import java.util.Objects;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;

/** Converts between objects and JSON values. */
final class JsonValues {
  private JsonValues() {}

  static VarveValue write(JsonMapper mapper, Object value) {
    if (value instanceof VarveValue) {
      throw new IllegalArgumentException("A VarveValue needs no conversion. Pass it to put.");
    }
    try {
      byte[] json = mapper.writeValueAsBytes(Objects.requireNonNull(value, "value"));
      return VarveValue.wrap(json, "application/json");
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "Cannot write a " + value.getClass().getName() + " as JSON.", e);
    }
  }

  /** Converts a JSON value to an object. Error messages refer to the value as {@code what}. */
  static <T> T read(JsonMapper mapper, VarveValue value, Class<T> type, String what) {
    T result;
    try {
      // With Jackson's defaults, an update would store rounded numbers.
      result =
          mapper
              .readerFor(type)
              .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
              .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
              .readValue(value.array());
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

  static <T> T read(JsonMapper mapper, VarveEntry entry, Class<T> type) {
    return read(mapper, entry.value(), type, "The value of key " + entry.key());
  }

  /** Replaces the value of an entry in a transaction, and keeps its expiry. */
  static <T> T update(
      TransactionView transaction, VarveEntry entry, Class<T> type, UnaryOperator<T> function) {
    T next = function.apply(read(transaction.jsonMapper(), entry, type));
    VarveValue json = transaction.toJson(next);
    String contentType = entry.value().contentType();
    transaction.put(
        entry.key(),
        (contentType.contains("json") ? json.as(contentType) : json)
            .expiringAt(entry.value().expiresAt().orElse(null)));
    return next;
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
        Problem.of(0, Problem.JSON_MISMATCH, detail, false), FailureKind.REFUSED, null);
  }
}
