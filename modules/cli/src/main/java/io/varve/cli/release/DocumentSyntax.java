package io.varve.cli.release;

import io.varve.cli.files.YamlText;
import io.varve.cli.output.CommandException;
import io.varve.client.VarveValue;
import io.varve.client.internal.TextReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The kinds of documents that are parsed before they are written. No message quotes a document,
 * which may hold a secret.
 */
public enum DocumentSyntax {
  JSON("json"),
  YAML("ya?ml");

  private static final String DUPLICATE = "a duplicate key";
  private static final String MISTAKE = "a syntax error";

  /** The content types of UTF-8 text. */
  private static final Pattern TEXT = Pattern.compile("(?i)text/(?!.*charset=(?!\"?utf-8)).*");

  private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(StandardCharsets.UTF_8);

  private final Pattern name;
  private final Pattern type;

  DocumentSyntax(String extension) {
    name = Pattern.compile("(?is).*\\." + extension);
    type = Pattern.compile("(?i)[^;]*[/+-]" + extension + "\\s*(;.*)?");
  }

  /** The option that turns the check off. */
  public static final class CheckOption {
    @Option(
        names = "--no-validate",
        description = "Write text, JSON and YAML as they are, even if they are malformed.")
    private boolean isOff;

    /** Returns the content of a file without the byte-order mark that its editor has added. */
    byte[] withoutMark(byte[] file) {
      int mark = BYTE_ORDER_MARK.length;
      return !isOff && Arrays.equals(file, 0, Math.min(mark, file.length), BYTE_ORDER_MARK, 0, mark)
          ? Arrays.copyOfRange(file, mark, file.length)
          : file;
    }

    /**
     * Ends the command if the content type or the name says that a value is text or a document, and
     * the value is malformed.
     */
    public void check(String name, VarveValue value) {
      String type = value.declaredContentType().orElse("");
      DocumentSyntax syntax = of(name, type);
      if (isOff
          || (syntax == null && !TEXT.matcher(type).matches() && !name.endsWith(".properties"))) {
        return;
      }
      String text = TextReader.textOf(value.bytes(), name);
      String mistake = syntax == null ? null : syntax.mistakeIn(text);
      if (mistake != null) {
        throw CommandException.usage(
            "Nothing was written: %s is not valid %s, because it has %s. Correct it, or add --no-validate."
                .formatted(name, syntax, mistake));
      }
    }
  }

  static @Nullable DocumentSyntax of(String name, String contentType) {
    return Stream.concat(
            Stream.of(values()).filter(each -> each.type.matcher(contentType).matches()),
            Stream.of(values()).filter(each -> each.name.matcher(name).matches()))
        .findFirst()
        .orElse(null);
  }

  /** Returns the first mistake with its line, or null. */
  @Nullable String mistakeIn(String document) {
    return this == JSON ? mistakeInJson(document) : mistakeInYaml(document);
  }

  private static @Nullable String mistakeInJson(String document) {
    try {
      return JsonMapper.shared()
              .reader()
              .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .readTree(document)
              .isMissingNode()
          ? inLine(MISTAKE, 1)
          : null;
    } catch (JacksonException e) {
      return inLine(
          e.getOriginalMessage().startsWith("Duplicate") ? DUPLICATE : MISTAKE,
          e.getLocation() == null ? 1 : e.getLocation().getLineNr());
    }
  }

  /** Builds no objects, so tags of any application are accepted. */
  private static @Nullable String mistakeInYaml(String document) {
    try {
      for (Node root : YamlText.parser().composeAll(new StringReader(YamlText.respell(document)))) {
        Optional<Node> twice = duplicateIn(root, new HashSet<>());
        if (twice.isPresent()) {
          return inLine(DUPLICATE, twice.get().getStartMark().getLine() + 1);
        }
      }
      return null;
    } catch (YAMLException e) {
      return YamlText.mistake(e);
    }
  }

  private static Optional<Node> duplicateIn(Node node, Set<Node> visited) {
    Stream<Node> children = Stream.empty();
    if (node instanceof MappingNode mapping && visited.add(node)) {
      Set<String> keys = new HashSet<>();
      for (NodeTuple entry : mapping.getValue()) {
        if (entry.getKeyNode() instanceof ScalarNode key
            && !key.getTag().equals(Tag.MERGE)
            && !keys.add(key.getValue())) {
          return Optional.of(key);
        }
      }
      children = mapping.getValue().stream().map(NodeTuple::getValueNode);
    } else if (node instanceof SequenceNode sequence && visited.add(node)) {
      children = sequence.getValue().stream();
    }
    return children.flatMap(child -> duplicateIn(child, visited).stream()).findFirst();
  }

  private static String inLine(String mistake, int line) {
    return mistake + " in line " + line;
  }
}
