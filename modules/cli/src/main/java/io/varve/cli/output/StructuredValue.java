package io.varve.cli.output;

import io.varve.client.VarveValue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A value that is best shown on several lines: a JSON object or array, or a multi-line text.
 *
 * @param json the parsed value, or null if the value is not JSON
 */
record StructuredValue(List<String> lines, @Nullable JsonNode json) {
  /**
   * Holds the JSON mapper. This class is loaded only for a value that looks like JSON, because a
   * command should start quickly.
   */
  private static final class Parser {
    static final JsonMapper MAPPER =
        JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
  }

  /**
   * Parses a value. Returns null if the value is missing, is binary, or is a single line that is
   * not JSON.
   */
  static @Nullable StructuredValue of(@Nullable VarveValue value) {
    String text = value == null ? "" : KeyEscaping.write(value.bytes());
    if (text.chars().anyMatch(c -> Character.isISOControl(c) && "\n\r\t".indexOf(c) < 0)) {
      return null;
    }
    JsonNode json = parse(text.strip());
    List<String> lines = text.lines().toList();
    return json != null || lines.size() > 1 ? new StructuredValue(lines, json) : null;
  }

  private static @Nullable JsonNode parse(String text) {
    try {
      return text.startsWith("{") || text.startsWith("[") ? Parser.MAPPER.readTree(text) : null;
    } catch (JacksonException _) {
      return null;
    }
  }

  /** Returns a few words in place of the value. */
  String summary() {
    return json == null ? "(" + lines.size() + " lines)" : "(JSON)";
  }

  /** Returns the value on one line if it is JSON, and otherwise null. */
  @Nullable String compact() {
    return json == null ? null : json.toString();
  }

  /**
   * Returns the whole value as indented lines. Each line is preceded by a line feed and begins with
   * {@code sign}.
   */
  String whole(char sign) {
    List<String> all = new ArrayList<>();
    if (json == null) {
      lines.forEach(line -> all.add(sign + " " + line));
    } else {
      addLeaves(sign, "", json, all);
    }
    return indented(all);
  }

  private static void addLeaves(char sign, String path, JsonNode node, List<String> out) {
    if (node.isObject() && !node.isEmpty()) {
      node.properties()
          .forEach(each -> addLeaves(sign, child(path, each.getKey()), each.getValue(), out));
    } else if (node.isArray() && node.valueStream().anyMatch(JsonNode::isContainer)) {
      for (int i = 0; i < node.size(); i++) {
        addLeaves(sign, path + '[' + i + ']', node.get(i), out);
      }
    } else {
      out.add(sign + " " + (path.isEmpty() ? "" : path + ": ") + node);
    }
  }

  /** Returns what has changed since {@code before}, in the form of {@link #whole}. */
  String changesSince(StructuredValue before) {
    List<String> changes = new ArrayList<>();
    if (json != null && before.json != null) {
      compare("", before.json, json, changes);
    } else {
      ListDiff.compare(
          before.lines,
          lines,
          i -> changes.add("- " + (i + 1) + ": " + before.lines.get(i)),
          i -> changes.add("+ " + (i + 1) + ": " + lines.get(i)));
    }
    String unseen =
        json != null && before.json != null ? "(the same content)" : "(only line ends differ)";
    return indented(changes.isEmpty() ? List.of(unseen) : changes);
  }

  private static void compare(String path, JsonNode before, JsonNode after, List<String> out) {
    if (before.isObject() && after.isObject()) {
      Set<String> names = new LinkedHashSet<>(before.propertyNames());
      names.addAll(after.propertyNames());
      names.forEach(name -> compare(child(path, name), before.path(name), after.path(name), out));
    } else if (before.isArray() && after.isArray() && before.size() == after.size()) {
      for (int i = 0; i < before.size(); i++) {
        compare(path + '[' + i + ']', before.get(i), after.get(i), out);
      }
    } else if (before.isArray() && after.isArray()) {
      ListDiff.compare(
          before.valueStream().toList(),
          after.valueStream().toList(),
          i -> addLeaves('-', path + '[' + i + ']', before.get(i), out),
          i -> addLeaves('+', path + '[' + i + ']', after.get(i), out));
    } else if (!before.equals(after)) {
      if (!before.isMissingNode()) {
        addLeaves('-', path, before, out);
      }
      if (!after.isMissingNode()) {
        addLeaves('+', path, after, out);
      }
    }
  }

  private static String child(String path, String name) {
    return name.matches("[\\p{L}\\p{N}_$@-]+")
        ? (path.isEmpty() ? name : path + '.' + name)
        : path + '[' + Parser.MAPPER.writeValueAsString(name) + ']';
  }

  private static String indented(List<String> lines) {
    return lines.stream().map(line -> "\n    " + line).collect(Collectors.joining());
  }
}
