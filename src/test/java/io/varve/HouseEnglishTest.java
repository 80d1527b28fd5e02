package io.varve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds words in comments, messages and documents that hide who acts or what a thing is. The test
 * is a reminder: rephrase the sentence, do not look for a synonym.
 */
final class HouseEnglishTest {
  private static final List<String> ROOTS =
      List.of(
          "src/main",
          "src/integrations",
          "docs",
          "helm",
          "docker",
          "packaging",
          "README.md",
          "CHANGELOG.md",
          "CONTRIBUTING.md",
          "ROADMAP.md",
          "SECURITY.md");

  private static final Pattern TEXT_FILE =
      Pattern.compile(".+\\.(?:java|js|html|md|txt|tpl|ya?ml|sh|service)");

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "\\b([Ww]hoever|(?:[Nn]o|[Ss]ome|[Ee]very|[Aa]ny)body|[Ww]ho has entered"
                  + "|[Ww]hat is there)\\b",
              "name it, such as the caller, the lock holder, all clients, the stored value"),
          new Rule(
              "/\\*\\*\\s+(?:\\*\\s+)?(The same|As above|Like it)\\b",
              "say what it is or does, since an IDE shows the first sentence alone"));

  private record Rule(Pattern words, String instead) {
    Rule(String words, String instead) {
      this(Pattern.compile(words), instead);
    }
  }

  @Test
  void texts_namePeopleAndThings() throws IOException {
    List<String> faults = new ArrayList<>();
    for (String root : ROOTS) {
      try (Stream<Path> files = Files.walk(Path.of(root))) {
        for (Path file : files.filter(HouseEnglishTest::isText).toList()) {
          faults.addAll(faults(file, Files.readString(file)));
        }
      }
    }
    assertThat(faults).isEmpty();
  }

  @Test
  void fault_hasItsLineAndItsWords() {
    String text =
        """
        /** The same, sorted. */
        // Whoever writes

        /**
         * As above.
         */
        """;
    assertThat(String.join("\n", faults(Path.of("A"), text)))
        .contains("A:1: \"The same\": ", "A:2: \"Whoever\": ", "A:5: \"As above\": ");
  }

  private static boolean isText(Path file) {
    if (file.toString().contains("node_modules")) {
      return false; // the libraries of a benchmark
    }
    return TEXT_FILE.matcher(file.toString()).matches();
  }

  private static List<String> faults(Path file, String text) {
    List<String> faults = new ArrayList<>();
    for (Rule rule : RULES) {
      Matcher found = rule.words().matcher(text);
      while (found.find()) {
        long line = text.substring(0, found.end()).lines().count();
        faults.add(file + ":" + line + ": \"" + found.group(1) + "\": " + rule.instead());
      }
    }
    return faults;
  }
}
