package io.varve.client;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Converts between objects and JSON values. */
final class JsonValues {
  private JsonValues() {}

  static VarveValue write(JsonMapper mapper, Object value) {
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
  static <T> T read(JsonMapper mapper, VarveValue value, Class<T> type, String what) {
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

  static <T> T read(JsonMapper mapper, VarveEntry entry, Class<T> type) {
    return read(mapper, entry.value(), type, "The value of key " + entry.key());
  }

  /**
   * Replaces the value of an entry in a transaction. Keeps the expiry of the entry, and the fields
   * that {@code type} does not know.
   */
  static <T> T update(
      TransactionView transaction, VarveEntry entry, Class<T> type, UnaryOperator<T> function) {
    JsonMapper mapper = transaction.jsonMapper();
    T current = read(mapper, entry, type);
    JsonNode before = tree(mapper, write(mapper, current)); // the function may change the object
    T next = function.apply(current);
    VarveValue json = transaction.toJson(next);
    JsonNode after = tree(mapper, json);
    JsonNode stored = withoutAliases(mapper, entry, before, type);
    JsonNode merged =
        UnknownFields.merge(stored, before, after).orElseThrow(() -> wouldLoseFields(entry, type));
    if (!merged.equals(after)) {
      if (!rewritten(mapper, merged, type).equals(rewritten(mapper, after, type))
          || (next.getClass() != current.getClass()
              && !UnknownFields.find(merged, after).isEmpty())) {
        throw wouldLoseFields(entry, type); // a kept field would change the meaning of the value
      }
      json = toValue(merged);
    }
    requireWriteOnlyKept(mapper, next, json, type);
    String contentType = entry.value().contentType();
    transaction.put(
        entry.key(),
        (contentType.contains("json") ? json.as(contentType) : json)
            .expiringAt(entry.value().expiresAt().orElse(null)));
    return next;
  }

  /** Writes the result of an update whose key did not exist. */
  static <T> T create(TransactionView transaction, String key, Class<T> type, T first) {
    VarveValue json = transaction.toJson(first);
    requireWriteOnlyKept(transaction.jsonMapper(), first, json, type);
    transaction.put(key, json);
    return first;
  }

  /** Throws unless a reader of {@code json} gets the write-only properties of {@code value}. */
  private static void requireWriteOnlyKept(
      JsonMapper mapper, Object value, VarveValue json, Class<?> type) {
    Optional<JsonPointer> lost =
        new WriteOnlyProperties(mapper)
            .findDifference(value, () -> read(mapper, json, type, "The updated value"));
    if (lost.isPresent()) {
      throw refusal(
          ("This update changes the property %s of a %s, which Jackson reads but never writes. Let"
                  + " Jackson write the property, or update the value as a JsonNode.")
              .formatted(lost.get(), type.getName()));
    }
  }

  /** Returns the stored JSON without the fields that the type reads, but writes by other names. */
  private static JsonNode withoutAliases(
      JsonMapper mapper, VarveEntry entry, JsonNode known, Class<?> type) {
    JsonNode stored = tree(mapper, entry.value());
    List<JsonPointer> fields = UnknownFields.find(stored, known);
    Predicate<List<JsonPointer>> areRead =
        some -> !rewritten(mapper, UnknownFields.without(stored, some), type).equals(known);
    // The last test is for a type with random or timed defaults, which never writes the same twice.
    if (fields.isEmpty() || !areRead.test(fields) || areRead.test(List.of())) {
      return stored;
    }
    List<JsonPointer> aliases =
        fields.stream().filter(each -> areRead.test(List.of(each))).toList();
    if (aliases.stream().anyMatch(alias -> stored.at(alias).isContainer())) {
      throw wouldLoseFields(entry, type); // it may have unknown fields of its own
    }
    return UnknownFields.without(stored, aliases);
  }

  /** Returns what a type writes after it has read {@code json}, or a missing node if it cannot. */
  private static JsonNode rewritten(JsonMapper mapper, JsonNode json, Class<?> type) {
    try {
      return tree(mapper, write(mapper, read(mapper, toValue(json), type, "The value")));
    } catch (VarveException e) {
      return MissingNode.getInstance();
    }
  }

  private static VarveValue toValue(JsonNode json) {
    return VarveValue.of(JsonMapper.shared().writeValueAsBytes(json), "application/json");
  }

  private static JsonNode tree(JsonMapper mapper, VarveValue value) {
    return mapper
        .reader()
        .with(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
        .readTree(value.bytes());
  }

  private static VarveException wouldLoseFields(VarveEntry entry, Class<?> type) {
    return refusal(
        ("The value of key %s has fields that %s does not know, and this update cannot keep them."
                + " Add the fields to the class, or update the value as a JsonNode.")
            .formatted(entry.key(), type.getName()));
  }

  private static VarveException mismatch(String what, Class<?> type, String why) {
    return refusal(
        "%s is not the JSON of a %s (%s). Correct the value, or read it as another type."
            .formatted(what, type.getName(), why));
  }

  private static VarveException refusal(String detail) {
    return new VarveException(
        VarveProblem.of(0, VarveProblem.JSON_MISMATCH, detail, false), FailureKind.REFUSED, null);
  }
}
