package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.libraries.UserProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guides to Spring Boot quote only code that the build runs. */
@Tag("system")
@Tag("smoke")
final class SpringGuidesTest {
  private static final List<String> GUIDES =
      List.of(
          "docs/use/spring.md",
          "docs/use/spring-configuration.md",
          "docs/use/modeling.md",
          "samples/accounts/README.md");
  private static final List<String> SOURCES =
      List.of("samples/accounts", "modules/spring-boot-starter/src/test");

  @Test
  void guides_quoteTheSampleOrATest() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String directory : SOURCES) {
      for (Path file : UserProject.files(Path.of(directory))) {
        sources.append(words(Files.readString(file)));
      }
    }
    assertThat(blocks("java|xml|yaml"))
        .hasSizeGreaterThanOrEqualTo(8)
        .filteredOn(block -> !sources.toString().contains(words(block)))
        .isEmpty();
  }

  static List<String> blocks(String languages) throws IOException {
    List<String> blocks = new ArrayList<>();
    for (String guide : GUIDES) {
      Pattern.compile("(?s)```(?:" + languages + ")\n(.*?)```")
          .matcher(Files.readString(Path.of(guide)))
          .results()
          .forEach(block -> blocks.add(block.group(1)));
    }
    return blocks;
  }

  private static String words(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }
}
