package io.varve.config.settings;

import static java.util.Map.entry;

import io.varve.config.settings.binding.RawSetting;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Lets the settings of the previous release start this one, with a warning for each: a renamed
 * setting takes effect under its new name, and a removed one is ignored.
 *
 * <p>A source with old names is followed directly by one with the new names. So the precedence
 * between sources stays as it is, and within one source the new name wins.
 *
 * <p>{@code additional-spring-configuration-metadata.json} lists the same settings for IDEs.
 */
public final class DeprecatedSettings implements EnvironmentPostProcessor, Ordered {
  /** New names by old names. An entry also covers the settings below it. */
  static final Map<String, String> RENAMED =
      Map.ofEntries(
          entry("varve.evm.rpc.max-answer-bytes", "varve.evm.rpc.max-response-bytes"),
          entry("varve.outcomes", "varve.idempotency"),
          entry("varve.overlay", "varve.memtable"),
          entry("varve.recovery.leave-group", "varve.recovery.leave-cluster"),
          entry("varve.sync", "varve.mirrors"),
          entry("varve.tracing.endpoint", "management.opentelemetry.tracing.export.otlp.endpoint"),
          entry("varve.tracing.sampling", "management.tracing.sampling.probability"));

  /** Settings that have become constants. An entry also covers the settings below it. */
  static final List<String> REMOVED =
      List.of(
          "varve.batch.adjust-down",
          "varve.batch.adjust-up",
          "varve.batch.initial-max",
          "varve.batch.initial-min",
          "varve.batch.min-chunk",
          "varve.batch.target-rsd",
          "varve.batch.window",
          "varve.disk.check-interval",
          "varve.flush.on-start",
          "varve.limits.page-entries-default",
          "varve.page.max-leases",
          "varve.reopen",
          "varve.revision-block",
          "varve.transaction.expire-interval",
          "varve.transaction.max-ended");

  private static final Logger log = LoggerFactory.getLogger(DeprecatedSettings.class);

  /** Returns whether {@code written} is the old name of a renamed or removed setting. */
  public static boolean contains(RawSetting written) {
    return newName(written) != null || isRemoved(written);
  }

  /** Runs after the configuration files are read, and before anything reads Varve's settings. */
  @Override
  public int getOrder() {
    return ConfigDataEnvironmentPostProcessor.ORDER + 1;
  }

  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    Set<String> warnings = addNewNames(environment.getPropertySources());
    // Logging is set up only after this method.
    application.addInitializers(_ -> warnings.forEach(log::warn));
  }

  /** Adds the values of renamed settings under their new names, and returns the warnings. */
  static Set<String> addNewNames(MutablePropertySources sources) {
    Set<String> warnings = new LinkedHashSet<>();
    for (PropertySource<?> source : sources.stream().toList()) {
      Map<String, Object> values = new LinkedHashMap<>();
      for (RawSetting written : RawSetting.in(List.of(source))) {
        String name = newName(written);
        if (name != null) {
          Object value = source.getProperty(written.name());
          values.put(name, value == null ? "" : value);
          warnings.add(
              "The setting %s is deprecated, and the next release will reject it. Rename it to %s."
                  .formatted(withoutIndex(written.name()), withoutIndex(name)));
        } else if (isRemoved(written)) {
          warnings.add(
              "The setting %s no longer exists and is ignored. Remove it; the next release will reject it."
                  .formatted(written.name()));
        }
      }
      if (!values.isEmpty()) {
        sources.addAfter(source.getName(), sourceLike(source, values));
      }
    }
    return warnings;
  }

  private static PropertySource<?> sourceLike(
      PropertySource<?> source, Map<String, Object> values) {
    String name = "renamed settings of " + source.getName();
    // Spring Boot binds variables only from a source whose name has this suffix.
    return source instanceof SystemEnvironmentPropertySource
        ? new SystemEnvironmentPropertySource(
            name + "-" + StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, values)
        : new MapPropertySource(name, values);
  }

  /** Returns the new name in the form of {@code written}, or null if it was not renamed. */
  private static @Nullable String newName(RawSetting written) {
    for (Map.Entry<String, String> renamed : RENAMED.entrySet()) {
      String rest = restAfter(renamed.getKey(), written);
      if (rest != null) {
        String name = renamed.getValue();
        return (written.isVariable() ? RawSetting.toVariable(name) : name) + rest;
      }
    }
    return null;
  }

  private static boolean isRemoved(RawSetting written) {
    return REMOVED.stream().anyMatch(name -> restAfter(name, written) != null);
  }

  /** Returns what follows {@code prefix}, as it was written; null if the name is not below it. */
  private static @Nullable String restAfter(String prefix, RawSetting written) {
    if (!written.isAtOrBelow("varve")) {
      return null;
    }
    String relaxed =
        written.isVariable()
            ? prefix.replace(".", "_").replace("-", "_?") + "(|_.*)"
            : prefix.replace(".", "\\.").replace("-", "[-_]?") + "(|[.\\[].*)";
    Matcher name = Pattern.compile(relaxed, Pattern.CASE_INSENSITIVE).matcher(written.name());
    return name.matches() ? name.group(1) : null;
  }

  /** A list gets one warning, not one for each item. */
  private static String withoutIndex(String name) {
    return name.replaceFirst("(\\[[0-9]+]|_[0-9]+_?)$", "");
  }
}
