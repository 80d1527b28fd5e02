package io.varve.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Only packages named {@code migration} know earlier releases and their formats. */
final class OlderReleasesTest {
  private static final String ORDER = " (?:[<>]=?|[!=]=) ";

  @Test
  void noOtherSource_namesAnEarlierRelease() throws IOException {
    assertThat(linesWith("(?<![\\d.])0\\.[1-5]\\.0(?!\\.?\\d)")).isEmpty();
  }

  /** Other code may write the newest format, and {@code StoreFormat} defines the numbers. */
  @Test
  void noOtherSource_comparesFormats() throws IOException {
    assertThat(
            linesWith(
                String.join(
                    "|",
                    "StoreFormat\\.(?!NEWEST\\b)[A-Z]",
                    "StoreFormat\\.NEWEST" + ORDER,
                    ORDER + "StoreFormat\\.",
                    "\\b(?:formatVersion|storeFormat|format\\.version)(?:\\(\\))?" + ORDER,
                    ORDER + "[\\w.()]*\\b(?:formatVersion|storeFormat)\\b")))
        .isEmpty();
  }

  private static List<String> linesWith(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<Path> roots = new ArrayList<>(List.of(Path.of("src/main/java")));
    try (Stream<Path> modules = Files.list(Path.of("modules"))) {
      modules.map(one -> one.resolve("src/main/java")).filter(Files::exists).forEach(roots::add);
    }
    assertThat(roots).hasSizeGreaterThan(5);
    List<String> found = new ArrayList<>();
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(OlderReleasesTest::isOtherSource).toList()) {
          Files.readAllLines(file).stream()
              .filter(pattern.asPredicate())
              .forEach(line -> found.add(file + ": " + line.strip()));
        }
      }
    }
    return found;
  }

  private static boolean isOtherSource(Path file) {
    return file.toString().endsWith(".java") && !file.toString().contains("/migration/");
  }
}
