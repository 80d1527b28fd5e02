package io.varve.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.type.filter.AnnotationTypeFilter;

/** Tests for {@link SettingsCheck} and {@link KubernetesServiceLinks}. */
final class SettingsCheckTest {
  private static final String VARIABLES =
      StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
  private static final String SYSTEM = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;

  @ParameterizedTest
  @CsvSource({
    "varve.checkpoint.intervall, varve.checkpoint.interval",
    "varve.checkpoints.interval, varve.checkpoint.interval",
    "varve.data.dir, varve.data-dir",
    "varve.cluster.nodid, varve.cluster.node-id",
    "varve.cluster.member[0], varve.cluster.members",
    "varve.flush.interval[0], varve.flush.interval",
    "varve.prune.rules[1].keepag, varve.prune.rules.1.keep-age",
    "varve.mirrors.west.prefx, varve.mirrors.west.prefix",
    "varve.security.tokens.app.role, varve.security.tokens.app.roles",
    "VARVE_CHECKPOINT_INTERVALL, VARVE_CHECKPOINT_INTERVAL",
    "VARVE_MIRRORS_WEST_URLS, VARVE_MIRRORS_WEST_URL",
    "VARVE_LIMITS_PER_CALLER_BYTESPERSECOND, VARVE_LIMITS_PERCALLER_BYTESPERSECOND",
    "VARVE_PORT, VARVE_EVM_PORT"
  })
  void unknownSetting_isRefusedWithTheNearest(String name, String nearest) {
    assertRefused(
        "The setting " + name + " is not known; the nearest one is " + nearest + ".", name + "=1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "varve.prune.keepAge=30s",
        "varve.prune.keep_age=PT30S",
        "varve.checkpoint.interval=0",
        "varve.prune.rules=",
        "varve.prune.rules[0].keepAge=1d",
        "VARVE_PRUNE_RULES_0_KEEP_VERSIONS=1",
        "varve.flush=",
        "varve.mirrors=",
        "varve.cluster.members[2]=c=localhost:1",
        "varve.mirrors[eu.west].url[0]=http://localhost",
        "varve.evm.balances.0x00000000000000000000000000000000000000aB=1",
        "varve.client.url=http://localhost",
        "logging.level.varve.audit=info",
        "VARVE_DATA_DIR=data",
        "VARVE_DATADIR=data",
        "VARVE=/opt/varve/bin/varve",
        "VARVE_TRANSACTION_MAX_ACTIVE_PER_CALLER=2",
        "VARVE_CLUSTER_MEMBERS_0_=a=localhost:1",
        "VARVE_MIRRORS_WEST_TOKEN_FILE=token",
        "VARVE_JAVA_OPTIONS=-Xmx1g",
        "VARVE_CACERT=ca.crt",
        "VARVE_FENCING_TOKEN=7",
        "VARVE_URL=http://localhost"
      })
  void knownSetting_isAccepted(String setting) {
    check(environment(setting));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "varve.prune.keep-age",
        "varve.prune.rules[0].keep-age",
        "varve.prune.max-history-bytes",
        "varve.flush.max-bytes",
        "VARVE_LIMITS_PER_CALLER_BYTES_PER_SECOND"
      })
  void amountWithoutAUnit_isRefused(String name) {
    assertRefused("The setting " + name + " is 30, without a unit.", name + "=30");
    assertRefused("The setting " + name + " is 30, without a unit.", name + "=${AMOUNT:30}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"varve.transaction.max-active", "varve.sync.west.url", "VARVE_PAGE_LEASE"})
  void settingOfAnEarlierRelease_isRefused(String name) {
    assertThatThrownBy(() -> check(environment(name + "=1")))
        .hasMessageContaining(name + " is not known");
  }

  @Test
  void durationThatWouldOverflow_isRefused() {
    assertRefused(
        "The setting varve.log.keep-age is 999999d, which is above 100 years.",
        "varve.log.keep-age=999999d");
  }

  @Test
  void variableThatAPlaceholderNames_isAccepted() {
    check(environment("VARVE_HOME=/opt/varve", "varve.data-dir=${VARVE_HOME}/data"));
  }

  @Test
  void systemPropertiesOfAnotherProgram_areLeftAlone() {
    SettingsCheck.check(environment("varve.tier=default"), false);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "VARVE",
        "VARVE_HEADLESS",
        "VARVE_CLUSTER",
        "VARVE_ETCD",
        "VARVE_EVM",
        "VARVE_MIRRORS"
      })
  void variablesOfAKubernetesService_areNoSettings(String service) {
    ConfigurableEnvironment environment =
        environment(
            service + "_SERVICE_HOST=10.0.0.1",
            service + "_SERVICE_PORT=8080",
            service + "_SERVICE_PORT_HTTP_API=8080",
            service + "_PORT=tcp://10.0.0.1:8080",
            service + "_PORT_8080_TCP=tcp://10.0.0.1:8080",
            service + "_PORT_8080_TCP_ADDR=10.0.0.1",
            service + "_PORT_8080_TCP_PORT=8080",
            service + "_PORT_8080_TCP_PROTO=tcp",
            "VARVE_FLUSH_INTERVAL=5s");

    check(environment);

    assertThat(
            Binder.get(environment).bind("varve", Bindable.mapOf(String.class, Object.class)).get())
        .isEqualTo(Map.of("flush", Map.of("interval", "5s")));
    assertThat(environment.resolvePlaceholders("${" + service + "_SERVICE_HOST}"))
        .isEqualTo("10.0.0.1");
  }

  @Test
  void everyRecordOfSettings_isKnown() {
    var scanner = new ClassPathScanningCandidateComponentProvider(false);
    scanner.addIncludeFilter(new AnnotationTypeFilter(ConfigurationProperties.class));

    assertThat(scanner.findCandidateComponents("io.varve"))
        .map(BeanDefinition::getBeanClassName)
        .containsExactlyInAnyOrderElementsOf(
            SettingsCheck.allRecords().stream().map(Class::getName).toList());
  }

  private static void check(ConfigurableEnvironment environment) {
    SettingsCheck.check(environment, true);
  }

  private static void assertRefused(String message, String setting) {
    assertThatThrownBy(() -> check(environment(setting)))
        .isInstanceOf(FailureAnalyzedException.class)
        .hasMessage(message);
  }

  /** Returns an environment with only these variables, in upper case, and system properties. */
  private static ConfigurableEnvironment environment(String... settings) {
    Map<String, Object> variables = new HashMap<>();
    Map<String, Object> properties = new HashMap<>();
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      (setting.startsWith("VARVE") ? variables : properties).put(parts[0], parts[1]);
    }
    ConfigurableEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(VARIABLES, new SystemEnvironmentPropertySource(VARIABLES, variables));
    environment.getPropertySources().replace(SYSTEM, new MapPropertySource(SYSTEM, properties));
    new KubernetesServiceLinks().postProcessEnvironment(environment, new SpringApplication());
    return environment;
  }
}
