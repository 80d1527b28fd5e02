package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code docs/reference/settings.md} and {@code evm-settings.md} list every setting, with the
 * default and the description of the configuration metadata. With {@code
 * -Dvarve.documents.write=true} the list is written again.
 */
final class SettingsDocumentTest {
  /** A new setting has to replace an old one, or be a constant. */
  private static final int MAX_SETTINGS = 110;

  private static final Path METADATA =
      Path.of("target", "classes", "META-INF", "spring-configuration-metadata.json");
  private static final String BEGIN = "<!-- settings -->\n";
  private static final String END = "<!-- end of settings -->\n";

  @Test
  void settings_areFew() throws IOException {
    assertThat(settings()).hasSizeBetween(60, MAX_SETTINGS);
  }

  @ParameterizedTest
  @CsvSource({"settings.md, false", "evm-settings.md, true"})
  void document_hasEverySetting(String page, boolean isOfEvm) throws IOException {
    Path path = Path.of("docs", "reference", page);
    List<JsonNode> settings =
        settings().stream()
            .filter(setting -> name(setting).startsWith("varve.evm.") == isOfEvm)
            .toList();
    String document = Files.readString(path);
    int begin = document.indexOf(BEGIN) + BEGIN.length();
    int end = document.indexOf(END);
    assertThat(begin).isGreaterThan(BEGIN.length());
    assertThat(end).isGreaterThan(begin);
    String written = document.substring(0, begin) + sections(settings) + document.substring(end);
    if (Boolean.getBoolean("varve.documents.write")) {
      Files.writeString(path, written);
      return;
    }
    assertThat(document).isEqualTo(written);
  }

  private static List<JsonNode> settings() throws IOException {
    JsonNode metadata = JsonMapper.builder().build().readTree(Files.readAllBytes(METADATA));
    return metadata.get("properties").valueStream().toList().stream()
        .filter(setting -> name(setting).startsWith("varve."))
        .sorted(Comparator.comparing(SettingsDocumentTest::name))
        .toList();
  }

  private static String sections(List<JsonNode> settings) {
    Map<String, String> sections = new TreeMap<>();
    settings.forEach(setting -> sections.merge(prefix(setting), line(setting), String::concat));
    return sections.entrySet().stream()
        .map(section -> "## " + section.getKey() + "\n\n" + section.getValue())
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns {@code varve.log} for {@code varve.log.dir}, and {@code varve} for a top-level name.
   */
  private static String prefix(JsonNode setting) {
    String[] parts = name(setting).split("\\.", -1);
    return parts.length > 2 ? "varve." + parts[1] : "varve";
  }

  private static String name(JsonNode setting) {
    return setting.get("name").asString();
  }

  private static String line(JsonNode setting) {
    JsonNode fallback = setting.get("defaultValue");
    JsonNode description = setting.get("description");
    assertThat(description).as("description of %s", name(setting)).isNotNull();
    return "- `%s`%s: %s\n"
        .formatted(
            name(setting),
            fallback == null ? "" : " (`" + text(fallback) + "`)",
            sentence(description.asString()));
  }

  private static String text(JsonNode fallback) {
    return fallback.isArray()
        ? fallback.valueStream().map(JsonNode::asString).collect(Collectors.joining(", "))
        : fallback.asString();
  }

  private static String sentence(String text) {
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1) + ".";
  }
}
