package io.varve.config.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.config.settings.binding.RawSetting;
import io.varve.testing.LogLines;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests for {@link RemovedSettings}, through the {@link SettingsCheck}. */
final class RemovedSettingsTest {
  private static final Pattern ASSIGNED = Pattern.compile("varve(\\.[a-z0-9-]+)++(?==)");
  private static final Pattern SOURCE = Pattern.compile("[^.]+|.*\\.(java|sh|py|ya?ml|tpl|md|txt)");
  private static final Set<String> NOT_SOURCES = Set.of("target", "node_modules", "reports");

  /**
   * The tests of what the server does with a removed setting, and the script that runs earlier
   * releases.
   */
  private static final Set<String> EXEMPT =
      Set.of("RemovedSettingsTest.java", "StartFailureIT.java", "make");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "varve.transaction.max-active",
        "varve.transaction.maxActive",
        "varve.transaction.max_active",
        "VARVE_TRANSACTION_MAXACTIVE",
        "VARVE_TRANSACTION_MAX_ACTIVE"
      })
  void removedSetting_inAnySpelling_logsOneWarning(String name) {
    assertThat(warnings(name, name))
        .containsExactly(
            "WARN The setting " + name + " no longer exists and is ignored. The limit is 10,000.");
  }

  @Test
  void renamedSetting_warnsWithTheNewName() {
    assertThat(warnings("varve.overlay.max-bytes"))
        .singleElement()
        .asString()
        .endsWith("Use varve.memtable.max-bytes.");
  }

  @Test
  void everyIgnoredSetting_logsAWarning() {
    assertThat(RemovedSettings.IGNORED.keySet())
        .allSatisfy(name -> assertThat(warnings(name.replace("*", "any"))).hasSize(1));
  }

  @Test
  void settingWithThePrefixOfARemovedSetting_getsNoWarning() {
    assertThat(warnings("VARVE_TRANSACTION_MAX_ACTIVE_PER_CALLER", "VARVE_WAL_SYNC")).isEmpty();
    assertThatThrownBy(() -> warnings("VARVE_HOLDS_MAX_TTLL")).hasMessageContaining("is not known");
  }

  @ParameterizedTest
  @CsvSource({
    "VARVE_EVM_BLOCK_COINBASE, the zero address",
    "varve.security.jwt.clock-skew, by 60 s",
    "varve.sync.west.url, varve.mirrors.*",
    "varve.sync[eu.east].url[0], varve.mirrors.*",
    "VARVE_SYNC_WEST_URL_0_, varve.mirrors.*",
    "VARVE_OUTCOMES_KEEP_REQUESTS, varve.idempotency.keep-requests"
  })
  void settingThatIsHarmfulToIgnore_stopsTheStart(String name, String remedy) {
    assertThatThrownBy(() -> warnings(name))
        .hasMessageContaining(name + " no longer exists")
        .isInstanceOfSatisfying(
            FailureAnalyzedException.class,
            refusal -> assertThat(refusal.analysis().getAction()).contains(remedy));
  }

  /**
   * The server only warns, so a test that sets a removed setting would lose its power unnoticed.
   */
  @Test
  void noTestScriptOrGuide_setsARemovedSetting() throws IOException {
    List<String> uses = new ArrayList<>();
    var visitor =
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return NOT_SOURCES.contains(directory.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            String name = file.getFileName().toString();
            if (attributes.isRegularFile()
                && SOURCE.matcher(name).matches()
                && !EXEMPT.contains(name)) {
              removedSettingsIn(file).forEach(setting -> uses.add(file + ": " + setting));
            }
            return FileVisitResult.CONTINUE;
          }
        };
    for (String root :
        List.of("src", "modules", "docs", "docker", "helm", "packaging", "samples")) {
      Files.walkFileTree(Path.of(root), visitor);
    }
    assertThat(uses).isEmpty();
  }

  private static List<String> removedSettingsIn(Path file) throws IOException {
    return ASSIGNED
        .matcher(Files.readString(file, ISO_8859_1))
        .results()
        .map(MatchResult::group)
        .filter(
            name ->
                RemovedSettings.warning(RawSetting.in(List.of(source("file", name))).getFirst())
                    != null)
        .toList();
  }

  /** Checks an environment with one source for each name, and returns the lines of the log. */
  private static List<String> warnings(String... names) {
    var environment = new StandardEnvironment();
    var sources = environment.getPropertySources();
    sources.stream().toList().forEach(source -> sources.remove(source.getName()));
    for (int i = 0; i < names.length; i++) {
      sources.addLast(source("source " + i, names[i]));
    }
    try (var log = new LogLines(SettingsCheck.class)) {
      SettingsCheckPostProcessor.newCheck().check(environment, true);
      return log.text().lines().toList();
    }
  }

  private static PropertySource<?> source(String source, String name) {
    return name.startsWith("VARVE")
        ? new SystemEnvironmentPropertySource(source, Map.of(name, "1"))
        : new MapPropertySource(source, Map.of(name, "1"));
  }
}
