package io.varve.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries the fields that a Java type does not know through an update. This is a three-way merge of
 * the {@code stored} JSON, what the type writes {@code before} the update, and what the type writes
 * {@code after} the update. An instance serves one merge.
 */
final class UnknownFields {
  /*
   * JSON has no identities, so an object keeps its unknown fields only if it clearly is the same
   * object: a member with the same name, or an unchanged element of an array. An object that has
   * gone takes its fields along. But if the object may only have moved, the merge fails.
   */

  /**
   * The objects with unknown fields that the update has changed or removed, as they were before.
   */
  private final Set<JsonNode> touched = new HashSet<>();

  /** The objects that the update has changed or added, as they are now. */
  private final Set<JsonNode> placed = new HashSet<>();

  private boolean removesUnknown;
  private boolean addsObject;
  private boolean isAmbiguous;

  private UnknownFields() {}

  /** Returns an empty result if it is unclear to which object an unknown field belongs. */
  static Optional<JsonNode> merge(JsonNode stored, JsonNode before, JsonNode after) {
    var merge = new UnknownFields();
    JsonNode merged = merge.node(stored, before, after);
    boolean mayHaveMoved =
        (merge.removesUnknown && merge.addsObject)
            || !Collections.disjoint(merge.touched, merge.placed);
    return merge.isAmbiguous || mayHaveMoved ? Optional.empty() : Optional.of(merged);
  }

  private JsonNode node(JsonNode stored, JsonNode before, JsonNode after) {
    if (before.equals(after)) {
      return stored;
    } else if (stored.isObject() && before.isObject() && after.isObject()) {
      return object(stored, before, after);
    } else if (stored.isArray() && before.isArray() && after.isArray()) {
      return array(stored, before, after);
    }
    remove(stored, before);
    return add(after);
  }

  private JsonNode object(JsonNode stored, JsonNode before, JsonNode after) {
    placed.add(after);
    Collection<String> old = before.propertyNames();
    Collection<String> next = after.propertyNames();
    if (stored
        .propertyStream()
        .anyMatch(each -> isUnknown(each.getKey(), each.getValue(), before))) {
      touched.add(before);
      isAmbiguous |= !old.containsAll(next) && !next.containsAll(old); // another subtype
    }
    ObjectNode merged = JsonNodeFactory.instance.objectNode();
    for (String name : stored.propertyNames()) {
      if (after.has(name)) {
        merged.set(name, node(stored.get(name), before.path(name), after.get(name)));
      } else if (before.has(name)) {
        remove(stored.get(name), before.get(name));
      } else {
        merged.set(name, stored.get(name));
      }
    }
    for (String name : next) {
      if (!merged.has(name)) {
        JsonNode member = after.get(name);
        merged.set(name, member.equals(before.get(name)) ? member : add(member));
      }
    }
    return merged;
  }

  private JsonNode array(JsonNode stored, JsonNode before, JsonNode after) {
    if (find(stored, before).isEmpty()) {
      Set<JsonNode> old = before.valueStream().collect(Collectors.toSet());
      after.valueStream().filter(each -> !old.contains(each)).forEach(this::add);
      return after;
    } else if (!agrees(stored, before)) {
      isAmbiguous = true; // a set may have reordered the elements
      return after;
    }
    // The stored forms of each element of before, in their order.
    Map<JsonNode, Queue<JsonNode>> unmatched = new HashMap<>();
    for (int i = 0; i < before.size(); i++) {
      unmatched.computeIfAbsent(before.get(i), element -> new ArrayDeque<>(1)).add(stored.get(i));
    }
    Map<JsonNode, Set<JsonNode>> kept = new HashMap<>();
    ArrayNode merged = JsonNodeFactory.instance.arrayNode();
    for (JsonNode element : after) {
      Queue<JsonNode> same = unmatched.get(element);
      JsonNode form = same == null || same.isEmpty() ? add(element) : same.remove();
      merged.add(form);
      kept.computeIfAbsent(element, first -> new HashSet<>()).add(form);
    }
    unmatched.forEach(
        (element, forms) -> {
          for (JsonNode gone : forms) {
            remove(gone, element);
            // Either of two elements that the type cannot tell apart may have gone.
            isAmbiguous |= !Set.of(gone).containsAll(kept.getOrDefault(element, Set.of()));
          }
        });
    return merged;
  }

  private JsonNode add(JsonNode value) {
    if (value.isObject()) {
      addsObject = true;
      placed.add(value);
    }
    value.forEach(this::add);
    return value;
  }

  private void remove(JsonNode stored, JsonNode before) {
    for (JsonPointer field : find(stored, before)) {
      removesUnknown = true;
      touched.add(before.at(field.head()));
    }
  }

  /** Returns the fields of {@code stored} that have a value, and that {@code known} lacks. */
  static List<JsonPointer> find(JsonNode stored, JsonNode known) {
    List<JsonPointer> found = new ArrayList<>();
    find(stored, known, JsonPointer.empty(), found);
    return found;
  }

  private static void find(
      JsonNode stored, JsonNode known, JsonPointer at, List<JsonPointer> found) {
    if (stored.isArray() && known.isArray()) {
      for (int i = 0; i < stored.size(); i++) {
        if (stored.get(i).isContainer()) {
          find(stored.get(i), known.path(i < known.size() ? i : 0), at.appendIndex(i), found);
        }
      }
    } else if (stored.isObject() && known.isObject()) {
      stored.forEachEntry(
          (name, value) -> {
            if (isUnknown(name, value, known)) {
              found.add(at.appendProperty(name));
            } else if (value.isContainer()) {
              find(value, known.get(name), at.appendProperty(name), found);
            }
          });
    }
  }

  private static boolean isUnknown(String name, JsonNode value, JsonNode known) {
    return !known.has(name) && !value.isNull();
  }

  /** Returns a copy of a tree without these fields. */
  static JsonNode without(JsonNode tree, List<JsonPointer> fields) {
    JsonNode copy = tree.deepCopy();
    fields.forEach(
        field -> copy.at(field.head()).asObject().remove(field.last().getMatchingProperty()));
    return copy;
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
    if (stored.isNumber() && known.isNumber()) {
      return stored.decimalValue().compareTo(known.decimalValue()) == 0;
    }
    return stored.isNull() || stored.equals(known);
  }
}
