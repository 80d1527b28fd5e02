package io.varve.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.reflect.AnnotatedElement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

final class GeneratedBeansTest {
  private static final Map<String, Object> BUILT_IN =
      Map.of("server.port", 8080, "springdoc.api-docs.enabled", true);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "varve.cluster.enabled=true",
        "VARVE_CLUSTER_ENABLED=true",
        "VARVE_EVM_ENABLED=true",
        "varve.tracing.endpoint=http://collector/v1/traces",
        "MANAGEMENT_SERVER_PORT=8081",
        "management.endpoints.web.exposure.include[0]=health",
        "springdoc.apiDocs.enabled=false",
        "SPRINGDOC_APIDOCS_ENABLED=false",
        "server.forward-headers-strategy=framework",
        "spring.threads.virtual.enabled=false",
        "KUBERNETES_SERVICE_HOST=10.0.0.1 KUBERNETES_SERVICE_PORT=443"
      })
  void settingsThatMayChangeBeans_count(String settings) {
    assertThat(decisive(settings)).isNotEqualTo(decisive(""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SERVER_ADDRESS=0.0.0.0 server.port=0",
        "SPRING_CONFIG_ADDITIONAL_LOCATION=optional:file:/etc/varve/",
        "spring.profiles.active=json-logs logging.structured.format.console=ecs",
        "varve.security.mode=token varve.evm.call.gas-cap=1",
        "SPRING_APPLICATION_JSON={}",
        "springdoc.api-docs.enabled=true"
      })
  void otherSettings_doNotCount(String settings) {
    assertThat(decisive(settings)).isEqualTo(decisive(""));
  }

  /** The setting of a new condition belongs in GeneratedBeans, and in the first test above. */
  @Test
  void conditionsOfVarve_areKnown() {
    var classes =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.varve.config", "io.varve.web");
    assertThat(classes.stream().map(JavaClass::reflect).flatMap(GeneratedBeansTest::conditions))
        .containsOnly(
            "varve.cluster.enabled", "varve.evm.enabled", "io.varve.config.OnTracingEndpoint");
  }

  private static Stream<String> conditions(Class<?> type) {
    return Stream.<AnnotatedElement>concat(Stream.of(type), Stream.of(type.getDeclaredMethods()))
        .flatMap(element -> MergedAnnotations.from(element).stream(Conditional.class))
        .map(condition -> String.join(",", condition.getRoot().getStringArray("value")));
  }

  /** Takes names in capitals for variables of the environment, and others for options. */
  private static String decisive(String settings) {
    Map<String, Object> options = new HashMap<>();
    Map<String, Object> variables = new HashMap<>();
    for (String setting : settings.isEmpty() ? List.<String>of() : List.of(settings.split(" "))) {
      String[] parts = setting.split("=", 2);
      (Character.isUpperCase(setting.charAt(0)) ? variables : options).put(parts[0], parts[1]);
    }
    MockEnvironment environment = new MockEnvironment();
    MutablePropertySources sources = environment.getPropertySources();
    sources.addLast(new MapPropertySource("options", options));
    sources.addLast(
        new SystemEnvironmentPropertySource(
            StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
    sources.addLast(new MapPropertySource("built in", BUILT_IN));
    ConfigurationPropertySources.attach(environment);
    return GeneratedBeans.decisiveSettings(environment);
  }
}
