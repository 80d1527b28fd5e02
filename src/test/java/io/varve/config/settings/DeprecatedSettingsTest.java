package io.varve.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests for {@link DeprecatedSettings}. */
final class DeprecatedSettingsTest {
  private static final Path METADATA =
      Path.of("src/main/resources/META-INF/additional-spring-configuration-metadata.json");

  private final MutablePropertySources sources = new MutablePropertySources();

  record Mirror(List<String> url, String tokenFile) {}

  @ParameterizedTest
  @ValueSource(
      strings = {
        "varve.recovery.leave-group",
        "varve.recovery.leaveGroup",
        "varve.recovery.leave_group",
        "VARVE_RECOVERY_LEAVEGROUP",
        "VARVE_RECOVERY_LEAVE_GROUP"
      })
  void oldName_takesEffectInEverySpelling(String name) {
    Map<String, Object> setting = Map.of(name, "true");

    assertThat(read(name.startsWith("VARVE") ? variables(setting) : file(setting))).hasSize(1);

    assertThat(value("varve.recovery.leave-cluster")).isEqualTo("true");
  }

  @Test
  void mapsAndLists_areMergedAcrossSources_withOneWarningForEachSetting() {
    Set<String> warnings =
        read(
            variables(Map.of("VARVE_SYNC_WEST_URL_0_", "a", "VARVE_SYNC_WEST_URL_1_", "b")),
            file(
                Map.of(
                    "varve.mirrors.west.url", "overridden",
                    "varve.mirrors.west.token-file", "w",
                    "varve.sync[eu.east].url[0]", "c",
                    "varve.sync[eu.east].url[1]", "d",
                    "varve.sync[eu.east].tokenFile", "e")));

    assertThat(binder().bind("varve.mirrors", Bindable.mapOf(String.class, Mirror.class)).get())
        .isEqualTo(
            Map.of(
                "west", new Mirror(List.of("a", "b"), "w"),
                "eu.east", new Mirror(List.of("c", "d"), "e")));
    assertThat(warnings)
        .hasSize(3)
        .contains(
            "The setting VARVE_SYNC_WEST_URL is deprecated, and the next release will reject it."
                + " Rename it to VARVE_MIRRORS_WEST_URL.");
  }

  @Test
  void earlierSourceWins_andWithinOneSourceTheNewName() {
    var _ =
        read(
            new SimpleCommandLinePropertySource(
                "--varve.overlay.max-bytes=1MB", "--varve.idempotency.max-count=1"),
            file(
                Map.of(
                    "varve.memtable.max-bytes", "2MB",
                    "varve.outcomes.max-count", "2",
                    "varve.outcomes.max-bytes", "3MB",
                    "varve.idempotency.max-bytes", "4MB")));

    assertThat(value("varve.memtable.max-bytes")).isEqualTo("1MB");
    assertThat(value("varve.idempotency.max-count")).isEqualTo("1");
    assertThat(value("varve.idempotency.max-bytes")).isEqualTo("4MB");
  }

  @Test
  void removedSetting_getsAWarning() {
    assertThat(read(variables(Map.of("VARVE_REVISION_BLOCK", "1"))))
        .containsExactly(
            "The setting VARVE_REVISION_BLOCK no longer exists and is ignored. Remove it; the next"
                + " release will reject it.");
  }

  @Test
  void similarName_isLeftAlone() {
    assertThat(
            read(
                variables(Map.of("VARVE_SYNCED", "1", "VARVE_WAL_SYNC", "commit")),
                file(Map.of("varve.sync-interval", "1s", "VARVE_SYNC_PORT", "tcp://host:1"))))
        .isEmpty();
    assertThat(sources).hasSize(2);
  }

  @Test
  void metadata_marksTheSameSettingsDeprecated() throws IOException {
    Map<String, String> replacements = new HashMap<>();
    JsonNode metadata = JsonMapper.builder().build().readTree(Files.readAllBytes(METADATA));
    for (JsonNode setting : metadata.path("properties")) {
      if (setting.has("deprecation")) {
        replacements.put(
            setting.path("name").asString(),
            setting.path("deprecation").path("replacement").asString(""));
      }
    }

    Map<String, String> tables = new HashMap<>(DeprecatedSettings.RENAMED);
    DeprecatedSettings.REMOVED.forEach(name -> tables.put(name, ""));
    assertThat(tables.keySet())
        .allMatch(old -> replacements.keySet().stream().anyMatch(name -> name.startsWith(old)));
    replacements.forEach(
        (name, replacement) ->
            assertThat(tables.entrySet())
                .as(name)
                .anyMatch(
                    old ->
                        name.startsWith(old.getKey()) && replacement.startsWith(old.getValue())));
  }

  private Set<String> read(PropertySource<?>... inOrder) {
    List.of(inOrder).forEach(sources::addLast);
    return DeprecatedSettings.addNewNames(sources);
  }

  private Binder binder() {
    return new Binder(ConfigurationPropertySources.from(sources));
  }

  private String value(String name) {
    return binder().bind(name, String.class).get();
  }

  private static PropertySource<?> variables(Map<String, Object> values) {
    return new SystemEnvironmentPropertySource(
        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, values);
  }

  private static PropertySource<?> file(Map<String, Object> values) {
    return new MapPropertySource("file", values);
  }
}
