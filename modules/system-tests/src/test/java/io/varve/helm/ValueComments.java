package io.varve.helm;

import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * Reads the comments in {@code values.yaml}. A comment that begins with {@code # --} explains the
 * value below it, and all that the value contains.
 */
final class ValueComments {
  private static final String MARK = "# -- ";

  private final List<String> lines;
  private final Map<String, String> comments = new LinkedHashMap<>();

  private ValueComments(String yaml) {
    lines = yaml.lines().toList();
  }

  /** Returns the comment of each value by its path. A missing comment is empty. */
  static Map<String, String> of(String yaml) {
    var values = new ValueComments(yaml);
    var parser = new Yaml(new SafeConstructor(new LoaderOptions()));
    values.walk((MappingNode) parser.compose(new StringReader(yaml)), "");
    return values.comments;
  }

  private void walk(MappingNode map, String prefix) {
    for (NodeTuple field : map.getValue()) {
      String name = prefix + ((ScalarNode) field.getKeyNode()).getValue();
      String comment = commentAbove(field.getKeyNode().getStartMark().getLine());
      if (comment.isEmpty()
          && field.getValueNode() instanceof MappingNode inner
          && !inner.getValue().isEmpty()) {
        walk(inner, name + ".");
      } else {
        comments.put(name, comment);
      }
    }
  }

  private String commentAbove(int line) {
    int first = line;
    while (first > 0 && lines.get(first - 1).strip().startsWith("#")) {
      first--;
      if (lines.get(first).strip().startsWith(MARK)) {
        String text =
            lines.subList(first, line).stream()
                .map(each -> each.strip().substring(1).strip())
                .collect(Collectors.joining(" "));
        return text.substring(MARK.strip().length() - 1).strip();
      }
    }
    return "";
  }
}
