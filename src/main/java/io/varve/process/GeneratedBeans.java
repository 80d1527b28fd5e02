package io.varve.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.aot.AotDetector;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * Decides whether a start may use the bean definitions that Spring AOT generated for the image.
 *
 * <p>They are those of the default settings, and would ignore a setting that adds or removes a
 * bean. So the settings that might do so are saved with them. If one differs at a start, Spring
 * reads its configuration as usual. See docs/adr/0017.
 */
public final class GeneratedBeans {
  /** The system property that names the file of saved settings. Only the image sets it. */
  private static final String FILE = "io.varve.generated-beans";

  /** Settings that a condition may read, each with all below it. */
  private static final List<ConfigurationPropertyName> DECISIVE =
      names(
          "management",
          "server",
          "spring",
          "springdoc",
          "varve.cluster.enabled",
          "varve.evm.enabled",
          "varve.tracing.endpoint");

  /** The exceptions. JSON, files and profiles count by the settings that they bring. */
  private static final List<ConfigurationPropertyName> HARMLESS =
      names(
          "server.address",
          "server.port",
          "spring.aot.processing",
          "spring.application.json",
          "spring.application.pid",
          "spring.backgroundpreinitializer",
          "spring.config",
          "spring.profiles");

  private GeneratedBeans() {}

  /**
   * Saves the settings while the definitions are generated, and otherwise tells Spring whether to
   * use them. Call before the context is created. Throws {@link UncheckedIOException} if the file
   * cannot be written or read.
   */
  public static void useIfTheyFit(Environment environment) {
    String file = System.getProperty(FILE, "");
    if (file.isEmpty()) {
      return;
    }
    String settings = decisiveSettings(environment);
    try {
      if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
        Files.writeString(Path.of(file), settings);
      } else {
        boolean fit = settings.equals(Files.readString(Path.of(file)));
        SpringProperties.setFlag(AotDetector.AOT_ENABLED, fit);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a text that is equal for environments with equal beans. It may contain secrets. */
  static String decisiveSettings(Environment environment) {
    Map<String, String> values = new TreeMap<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        names.stream()
            .filter(name -> isAmong(DECISIVE, name) && !isAmong(HARMLESS, name))
            .forEach(name -> values.putIfAbsent(name.toString(), valueOf(name, source)));
      }
    }
    return CloudPlatform.getActive(environment) + " " + values;
  }

  private static String valueOf(ConfigurationPropertyName name, ConfigurationPropertySource from) {
    var property = from.getConfigurationProperty(name);
    return property == null ? "" : property.getValue().toString();
  }

  private static boolean isAmong(
      List<ConfigurationPropertyName> names, ConfigurationPropertyName name) {
    return names.stream().anyMatch(each -> each.equals(name) || each.isAncestorOf(name));
  }

  private static List<ConfigurationPropertyName> names(String... names) {
    return Stream.of(names).map(ConfigurationPropertyName::of).toList();
  }
}
