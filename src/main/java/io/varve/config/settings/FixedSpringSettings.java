package io.varve.config.settings;

import static java.util.Map.entry;

import io.varve.config.settings.binding.RawSetting;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.unit.DataSize;

/**
 * Keeps the API the same under Spring Boot settings that operators set for all of their services.
 *
 * <p>A setting that only changes how requests are served is overridden, with a line in the log. A
 * setting that would move or remove a path is refused, because the operator expects it to take
 * effect.
 */
final class FixedSpringSettings implements EnvironmentPostProcessor {
  /** The values that the API depends on. */
  private static final Map<String, String> FIXED =
      Map.ofEntries(
          // The checks of access and the jobs are beans that no other bean asks for.
          entry("spring.main.lazy-initialization", "false"),
          // Each watch has a thread, so a pool would run out.
          entry("spring.threads.virtual.enabled", "true"),
          // Deadlines and forwarding rely on the framing of HTTP/1.1.
          entry("server.http2.enabled", "false"),
          entry("server.tomcat.uri-encoding", "UTF-8"),
          // These would consume a body that is a value, or change its content type.
          entry("spring.servlet.multipart.enabled", "false"),
          entry("spring.mvc.formcontent.filter.enabled", "false"),
          entry("spring.mvc.hiddenmethod.filter.enabled", "false"),
          entry("spring.servlet.encoding.charset", "UTF-8"),
          entry("spring.servlet.encoding.force-response", "false"),
          // These decide which handler gets a path.
          entry("spring.mvc.pathmatch.matching-strategy", "path-pattern-parser"),
          entry("spring.web.resources.add-mappings", "false"),
          entry("spring.web.error.path", "/error"),
          // Otherwise Tomcat responds with a page of its own to a request that it cannot read.
          entry("spring.web.error.include-stacktrace", "never"),
          entry("management.endpoint.health.probes.enabled", "true"),
          entry("management.endpoint.health.probes.add-additional-paths", "true"));

  private static final String EXPOSED = "management.endpoints.web.exposure.include";
  private static final String HEALTH_ACCESS = "management.endpoint.health.access";
  private static final String HEALTH_ENABLED = "management.endpoint.health.enabled";
  private static final String FORWARD_HEADERS = "server.forward-headers-strategy";
  private static final String HEADER_SIZE = "server.max-http-request-header-size";

  private static final String NO_PROBES = "/livez, /readyz and /startupz need the health endpoint";
  private static final String FIXED_PATHS = "clients and access rules rely on the usual paths";

  private static final Logger log = LoggerFactory.getLogger(FixedSpringSettings.class);

  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    Binder settings = Binder.get(environment);
    refuseWithoutProbes(settings);
    refuseOtherPaths(settings, environment);
    Map<String, Object> values = new HashMap<>(FIXED);
    keepHealth(settings, values);
    inheritAddress(settings, environment);
    if (text(settings, FORWARD_HEADERS).equalsIgnoreCase("framework")) {
      // Spring's filter trusts every client, and rewrites the path that access is checked by.
      values.put(FORWARD_HEADERS, "native");
    }
    DataSize forLongestKey = DataSize.ofKilobytes(32);
    if (settings.bind(HEADER_SIZE, DataSize.class).orElse(forLongestKey).compareTo(forLongestKey)
        < 0) {
      values.put(HEADER_SIZE, "32KB");
    }
    values.forEach(
        (name, value) -> {
          String written = text(settings, name);
          // The log is set up only after this method.
          application.addInitializers(_ -> report(name, written, value.toString()));
        });
    environment.getPropertySources().addFirst(new MapPropertySource("varve-api", values));
  }

  /** Gives the management port the API's address. Spring Boot would bind it to all addresses. */
  private static void inheritAddress(Binder settings, ConfigurableEnvironment environment) {
    String address = text(settings, "server.address");
    if (!address.isEmpty() && ManagementPortType.get(environment) == ManagementPortType.DIFFERENT) {
      environment
          .getPropertySources()
          .addLast(
              new MapPropertySource("varve-address", Map.of("management.server.address", address)));
    }
  }

  private static void report(String name, String written, String used) {
    if (!written.isEmpty() && !written.replace('_', '-').equalsIgnoreCase(used)) {
      log.warn(
          "The setting {} is {}; Varve uses {}, which its API needs. Remove the setting.",
          name,
          written,
          used);
    }
  }

  /** Keeps the health endpoint on, even if a list or default for all endpoints excludes it. */
  private static void keepHealth(Binder settings, Map<String, Object> values) {
    Set<String> exposed = new LinkedHashSet<>(list(settings, EXPOSED));
    if (!exposed.contains("*") && exposed.add("health")) {
      values.put(EXPOSED, String.join(",", exposed));
    }
    if (text(settings, HEALTH_ACCESS).isEmpty() && text(settings, HEALTH_ENABLED).isEmpty()) {
      values.put(HEALTH_ACCESS, "read-only");
    }
  }

  private static void refuseWithoutProbes(Binder settings) {
    Map.of(
            HEALTH_ACCESS,
            "none",
            HEALTH_ENABLED,
            "false",
            "management.endpoints.access.max-permitted",
            "none",
            "management.server.port",
            "-1")
        .forEach(
            (name, off) -> {
              if (text(settings, name).equalsIgnoreCase(off)) {
                throw refusal(name + "=" + off, NO_PROBES);
              }
            });
    String excluded = "management.endpoints.web.exposure.exclude";
    for (String endpoint : list(settings, excluded)) {
      if (endpoint.equals("health") || endpoint.equals("*")) {
        throw refusal(excluded + "=" + endpoint, NO_PROBES);
      }
    }
  }

  private static void refuseOtherPaths(Binder settings, ConfigurableEnvironment environment) {
    Map.of("management.endpoints.web.base-path", "/actuator", "spring.mvc.servlet.path", "")
        .forEach(
            (name, usual) -> {
              String path = settings.bind(name, String.class).orElse(usual);
              if (!path.equals(usual) && !path.equals(usual + "/")) {
                throw refusal(name + "=" + path, FIXED_PATHS);
              }
            });
    for (RawSetting written : RawSetting.in(environment.getPropertySources())) {
      String name = String.join("", written.elements());
      if (name.startsWith("managementendpointswebpathmapping")
          || name.startsWith("springmvcapiversion")) {
        throw refusal(written.name(), FIXED_PATHS);
      }
    }
  }

  private static FailureAnalyzedException refusal(String setting, String reason) {
    return new FailureAnalyzedException(
        "Varve cannot run with %s, because %s.".formatted(setting, reason),
        "Remove the setting for this service.");
  }

  private static String text(Binder settings, String name) {
    return settings.bind(name, String.class).orElse("").strip();
  }

  private static List<String> list(Binder settings, String name) {
    return settings.bind(name, Bindable.listOf(String.class)).orElse(List.of()).stream()
        .map(item -> item.strip().toLowerCase(Locale.ROOT))
        .toList();
  }
}
