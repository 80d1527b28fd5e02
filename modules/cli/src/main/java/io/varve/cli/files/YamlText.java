package io.varve.cli.files;

import io.varve.client.internal.YamlSpelling;
import java.io.StringReader;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.DuplicateKeyException;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.ScalarEvent;

/** Prepares YAML for SnakeYAML, and words its errors without quoting the document. */
public final class YamlText {
  private YamlText() {}

  /** Returns a parser that takes documents of any size, with tags of any application. */
  public static Yaml parser() {
    var options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE);
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    options.setTagInspector(_ -> true);
    return new Yaml(options);
  }

  /** Applies {@link YamlSpelling}. May throw {@link YAMLException} for an invalid document. */
  public static String respell(String document) {
    return YamlSpelling.respell(document, YamlText::scalars);
  }

  private static Stream<YamlSpelling.Scalar> scalars(String document) {
    return StreamSupport.stream(parser().parse(new StringReader(document)).spliterator(), false)
        .filter(ScalarEvent.class::isInstance)
        .map(ScalarEvent.class::cast)
        .map(
            each ->
                new YamlSpelling.Scalar(
                    each.getStartMark().getIndex(),
                    each.getEndMark().getIndex(),
                    each.isDQuoted()));
  }

  /** Returns what a document has, such as "a syntax error in line 2". */
  public static String mistake(YAMLException failure) {
    if (!(failure instanceof MarkedYAMLException marked)) {
      return "control characters or too many levels";
    }
    String mistake =
        marked instanceof DuplicateKeyException
            ? "a duplicate key"
            : marked.getProblem().contains("(TAB)") ? "a tab in place of spaces" : "a syntax error";
    return mistake + " in line " + (marked.getProblemMark().getLine() + 1);
  }
}
