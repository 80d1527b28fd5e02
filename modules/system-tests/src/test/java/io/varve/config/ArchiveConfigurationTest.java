package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests that {@code conf/application.yml} of the archive shows real settings with their defaults.
 */
final class ArchiveConfigurationTest {
  private static final Path FILE = Path.of("packaging", "conf", "application.yml");
  private static final Path BUILT_IN = Path.of("src", "main", "resources", "application.yml");
  private static final Path METADATA =
      Path.of("target", "classes", "META-INF", "spring-configuration-metadata.json");

  @Test
  void file_changesNothingAsShipped() throws IOException {
    assertThat(settings(Files.readString(FILE))).isEmpty();
  }

  @Test
  void commentedSettings_existAndShowTheirDefaults() throws IOException {
    Map<String, String> shown = settings(Files.readString(FILE).replaceAll("(?m)^#(?=\\S)", ""));

    assertThat(shown).containsKeys("varve.data-dir", "server.port");
    assertThat(defaults()).containsAllEntriesOf(shown);
  }

  /** Returns the default of each setting, which is empty if it has none. */
  private static Map<String, String> defaults() throws IOException {
    Map<String, String> defaults = new HashMap<>();
    JsonNode metadata = JsonMapper.builder().build().readTree(Files.readAllBytes(METADATA));
    for (JsonNode setting : metadata.path("properties")) {
      defaults.put(setting.path("name").asString(), setting.path("defaultValue").asString(""));
    }
    defaults.putAll(settings(Files.readString(BUILT_IN)));
    return defaults;
  }

  /** Returns the settings of the first document, which applies to all profiles. */
  private static Map<String, String> settings(String yaml) throws IOException {
    var resource = new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8));
    List<PropertySource<?>> documents = new YamlPropertySourceLoader().load("settings", resource);
    Map<String, String> settings = new HashMap<>();
    if (!documents.isEmpty() && documents.getFirst() instanceof EnumerablePropertySource<?> first) {
      for (String name : first.getPropertyNames()) {
        settings.put(name, String.valueOf(first.getProperty(name)));
      }
    }
    return settings;
  }
}
