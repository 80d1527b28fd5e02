package io.varve.config.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.cli.Cli;
import io.varve.cluster.model.Member;
import io.varve.security.UnknownPropertyCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Reads the server's files as editors save them. */
final class SettingsFilesTest {
  private final Path temp;

  SettingsFilesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  private static StandardEnvironment environment(String setting, Object value) {
    var environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("test", Map.of(setting, value)));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return environment;
  }

  private static StandardEnvironment read(Object location) {
    String[] setting =
        Cli.serverSettings("serve", "--config=" + location).orElseThrow().getFirst().split("=", 2);
    return environment(setting[0].substring("--".length()), setting[1]);
  }

  @ParameterizedTest
  @CsvSource({
    "a.properties, 'prefix=schlüssel/'",
    "a.properties, 'prefix=schl\\u00fcssel/'",
    "A.PROPERTIES, '\uFEFFprefix=schlüssel/\r\n'",
    "a.yml, '\uFEFFa: 1\r\n\t\r\nprefix:\tschlüssel/\r\n'"
  })
  void settings_inUtf8_areReadAsWritten(String name, String text) throws IOException {
    Path file = Files.writeString(temp.resolve(name), text);

    assertThat(read(file).getProperty("prefix")).isEqualTo("schlüssel/");
  }

  @Test
  void settings_inOneDirectory_propertiesOverrideYaml() throws IOException {
    Files.writeString(temp.resolve("application.properties"), "a=ä");
    Files.writeString(temp.resolve("application.yml"), "a: 2\n\t\nb: 2");

    StandardEnvironment environment = read(temp + "/");

    assertThat(environment.resolvePlaceholders("${a}${b}")).isEqualTo("ä2");
  }

  @ParameterizedTest
  @CsvSource({
    "a.properties, 'a=1\nb=secreté', Line 2 of",
    "a.yml, 'a: 1\nb: secreté', Line 2 of",
    "a.yml, 'a:\n\tb: secret', a tab in place of spaces in line 2",
    "a.yml, 'a: 1\na: secret', a duplicate key in line 2"
  })
  void settings_unreadable_namesTheFileAndTheLine(String name, String text, String cause)
      throws IOException {
    Path file = Files.writeString(temp.resolve(name), text, ISO_8859_1);

    assertThatThrownBy(() -> read(file))
        .hasNoCause()
        .isInstanceOfSatisfying(
            FailureAnalyzedException.class,
            e ->
                assertThat(e.analysis().getDescription() + e.analysis().getAction())
                    .contains(cause, name)
                    .doesNotContain("secret"));
  }

  @Test
  void secretPrefix_inATreeWithAByteOrderMark_isRefused() throws IOException {
    Files.writeString(temp.resolve("varve.security.secret-prefixes"), "\uFEFFkeys/");
    var environment = environment("spring.config.import", "configtree:" + temp + "/");

    assertThatThrownBy(() -> UnknownPropertyCheck.check(environment))
        .hasMessageContaining("secret-prefixes has a byte-order mark");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"keys/\"", "[keys/]", "keys/ # ours"})
  void secretPrefix_inPropertiesWithTheSyntaxOfYaml_isRefused(String value) throws IOException {
    Path file =
        Files.writeString(temp.resolve("a.properties"), "varve.security.secret-prefixes=" + value);

    assertThatThrownBy(() -> UnknownPropertyCheck.check(read(file)))
        .hasMessageContaining("as part of a prefix");
  }

  @Test
  void settings_withANoBreakSpaceAfterAName_areRefused() throws IOException {
    Path file = Files.writeString(temp.resolve("a.yml"), "server:\n  port:\u00A09090\n");

    assertThatThrownBy(() -> read(file)).hasMessageContaining("no-break space in line 2");
  }

  @Test
  void members_withCommentsAndAByteOrderMark_areRead() throws IOException {
    String text =
        "\uFEFF# ours, all\r\nn1=127.0.0.1:1 # old\r\n\r\nn2=127.0.0.1:2,n3=127.0.0.1:3\r\n#n4";
    Path file = Files.writeString(temp.resolve("members"), text);
    var settings = Map.of("cluster.members-file", file.toString(), "cluster.node-id", "n1");
    ClusterProperties cluster =
        new Binder(new MapConfigurationPropertySource(settings))
            .bindOrCreate("cluster", ClusterProperties.class);

    assertThat(cluster.readMembersFile(0).members())
        .extracting(Member::id)
        .containsExactly("n1", "n2", "n3");
  }
}
