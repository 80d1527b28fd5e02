package io.varve.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries the fields that a Java type does not know through an update. This is a three-way merge of
 * the {@code stored} JSON, what the type writes {@code before} the update, and what the type writes
 * {@code after} the update.
 */
final class UnknownFields {
  private UnknownFields() {}

  /** Returns an empty result if it is unclear to which element of an array a field belongs. */
  static Optional<JsonNode> merge(JsonNode stored, JsonNode before, JsonNode after) {
    if (before.equals(after)) {
      return Optional.of(stored);
    } else if (stored.isObject() && before.isObject() && after.isObject()) {
      return mergeObjects(stored, before, after);
    } else if (after.isArray() && stored.isArray() && hasUnknown(stored, before)) {
      return mergeArrays(stored, before, after);
    }
    return Optional.of(after);
  }

  private static Optional<JsonNode> mergeObjects(JsonNode stored, JsonNode before, JsonNode after) {
    ObjectNode merged = JsonNodeFactory.instance.objectNode();
    for (String name : stored.propertyNames()) {
      if (before.has(name) && after.has(name)) {
        Optional<JsonNode> member = merge(stored.get(name), before.get(name), after.get(name));
        if (member.isEmpty()) {
          return member;
        }
        merged.set(name, member.get());
      } else if (!before.has(name)) {
        merged.set(name, after.has(name) ? after.get(name) : stored.get(name));
      }
    }
    after.forEachEntry(merged::putIfAbsent);
    return Optional.of(merged);
  }

  /** Elements have no identity, so only an unchanged element can be found again. */
  private static Optional<JsonNode> mergeArrays(JsonNode stored, JsonNode before, JsonNode after) {
    if (!agrees(stored, before)) {
      return Optional.empty(); // a set may have reordered the elements
    }
    List<Integer> unmatched = new ArrayList<>(IntStream.range(0, before.size()).boxed().toList());
    ArrayNode merged = JsonNodeFactory.instance.arrayNode();
    boolean hasNewElement = false;
    for (JsonNode element : after) {
      Optional<Integer> same =
          unmatched.stream().filter(index -> before.get(index).equals(element)).findFirst();
      same.ifPresent(unmatched::remove);
      merged.add(same.map(stored::get).orElse(element));
      hasNewElement |= same.isEmpty();
    }
    boolean mayLoseFields =
        hasNewElement && unmatched.stream().anyMatch(i -> hasUnknown(stored.get(i), before.get(i)));
    return mayLoseFields ? Optional.empty() : Optional.of(merged);
  }

  private static boolean hasUnknown(JsonNode stored, JsonNode known) {
    if (stored.isArray()) {
      return IntStream.range(0, stored.size())
          .anyMatch(i -> hasUnknown(stored.get(i), known.path(i < known.size() ? i : 0)));
    }
    return known.isObject()
        && stored
            .propertyStream()
            .anyMatch(
                member ->
                    known.has(member.getKey())
                        ? hasUnknown(member.getValue(), known.get(member.getKey()))
                        : !member.getValue().isNull());
  }

  /** Returns whether two trees have the same values wherever both have a value. */
  private static boolean agrees(JsonNode stored, JsonNode known) {
    if (stored.isArray()) {
      return stored.size() == known.size()
          && IntStream.range(0, stored.size()).allMatch(i -> agrees(stored.get(i), known.path(i)));
    } else if (stored.isObject()) {
      return stored.propertyNames().stream()
          .allMatch(name -> !known.has(name) || agrees(stored.get(name), known.get(name)));
    }
    return stored.isNumber() && known.isNumber()
        ? stored.decimalValue().compareTo(known.decimalValue()) == 0
        : stored.isNull() || stored.equals(known);
  }
}
