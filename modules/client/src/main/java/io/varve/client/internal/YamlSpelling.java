package io.varve.client.internal;

import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Respells the valid YAML that SnakeYAML, the parser of Spring Boot, refuses: tabs between tokens
 * or on blank lines, and the escape {@code \/}. The meaning and the line numbers stay.
 */
public final class YamlSpelling {
  /**
   * The first group stays as it is: indentation, where a tab is invalid, or an escaped backslash.
   */
  private static final Pattern SUSPECT =
      Pattern.compile("(?m)(^[ \\t]++(?=[^\\s#])|\\\\\\\\)|(\\t)|\\\\/");

  private static final Pattern ESCAPE = Pattern.compile("(\\\\\\\\)|\\\\(/)");

  /** The place of a scalar in a document, in code points. */
  public record Scalar(int start, int end, boolean isDoubleQuoted) {}

  private YamlSpelling() {}

  /**
   * Returns the document in a spelling that SnakeYAML accepts.
   *
   * @param scalars parses a document, and returns its scalars in order
   */
  public static String respell(String document, Function<String, Stream<Scalar>> scalars) {
    String masked =
        SUSPECT
            .matcher(document)
            .replaceAll(
                found -> found.group(1) != null ? "$1" : found.group(2) != null ? " " : "//");
    if (masked.equals(document)) {
      return document;
    }
    // The masked text has the same structure, but only the original has the content of scalars.
    int[] original = document.codePoints().toArray();
    int[] structure = masked.codePoints().toArray();
    StringBuilder respelled = new StringBuilder();
    int done = 0;
    for (Scalar scalar : scalars.apply(masked).toList()) {
      String content = new String(original, scalar.start(), scalar.end() - scalar.start());
      respelled
          .append(new String(structure, done, scalar.start() - done))
          .append(scalar.isDoubleQuoted() ? ESCAPE.matcher(content).replaceAll("$1$2") : content);
      done = scalar.end();
    }
    return respelled.append(new String(structure, done, structure.length - done)).toString();
  }
}
