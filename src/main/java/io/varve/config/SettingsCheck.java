package io.varve.config;

import io.varve.security.SecurityProperties;
import io.varve.settings.DeprecatedSettings;
import io.varve.settings.KnownSettings;
import io.varve.settings.WrittenSetting;
import io.varve.web.http.FieldValidation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.unit.DataSize;

/**
 * Stops the start for a setting below {@code varve} that is unknown, or that lacks a unit. Runs
 * before any bean is created.
 */
final class SettingsCheck implements EnvironmentPostProcessor {
  /** The records of settings, also those of features that are off, but for that of the EVM. */
  private static final List<Class<? extends Record>> RECORDS =
      List.of(
          AuditProperties.class,
          BatchProperties.class,
          CheckpointProperties.class,
          ClusterProperties.class,
          LimitsProperties.class,
          LogProperties.class,
          ScrubProperties.class,
          SecurityProperties.class,
          StoreProperties.class,
          MirrorProperties.class,
          TracingProperties.class,
          TransactionProperties.class,
          WatchProperties.class);

  /** Variables of the command line, the launchers, the chart and the examples. */
  private static final Set<String> OF_TOOLS =
      Set.of(
          "VARVE_CACHE_DIR",
          "VARVE_CURL_OPTIONS",
          "VARVE_MIRROR_URL",
          "VARVE_JAR",
          "VARVE_JAVA_OPTIONS",
          "VARVE_RPC_URL",
          "VARVE_TOKEN",
          "VARVE_URL");

  /** The settings of the Spring Boot starter, which may share a file with those of a server. */
  private static final String OF_CLIENTS = "varve.client";

  /**
   * Returns all records of settings. Loads that of the EVM, which costs nothing while it is off.
   */
  static List<Class<? extends Record>> allRecords() {
    List<Class<? extends Record>> all = new ArrayList<>(RECORDS);
    all.add(EvmProperties.class);
    return all;
  }

  /** Defers the check until the log is set up, so that a refusal has the format of the log. */
  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    boolean ownsProcess =
        application.getAllSources().contains(application.getMainApplicationClass());
    application.addInitializers(context -> check(context.getEnvironment(), ownsProcess));
  }

  /**
   * Throws {@link FailureAnalyzedException} for the first setting that is wrong.
   *
   * @param ownsProcess false in the JVM of another program, whose system properties are left alone
   */
  void check(ConfigurableEnvironment environment, boolean ownsProcess) {
    List<WrittenSetting> all = WrittenSetting.in(environment.getPropertySources());
    boolean namesEvm = all.stream().anyMatch(written -> written.isAtOrBelow("varve.evm"));
    KnownSettings known = new KnownSettings(namesEvm ? allRecords() : RECORDS);
    for (WrittenSetting written : all) {
      if (!isOfServer(written, ownsProcess) || DeprecatedSettings.contains(written)) {
        continue;
      }
      Class<?> type = known.typeOf(written);
      if (type == Duration.class || type == DataSize.class) {
        checkAmount(written.name(), environment.resolvePlaceholders(written.text()).strip(), type);
      } else if (!known.contains(written) && !isPlaceholder(written, all)) {
        throw new FailureAnalyzedException(
            new KnownSettings(allRecords()).describeUnknown(written),
            "Correct or remove it. All settings are in docs/reference/settings.md.");
      }
    }
  }

  private static boolean isOfServer(WrittenSetting written, boolean ownsProcess) {
    boolean isSystemProperty =
        written
            .source()
            .getName()
            .equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    return written.elements().size() > 1
        && written.isAtOrBelow("varve")
        && !written.isAtOrBelow(OF_CLIENTS)
        && !OF_TOOLS.contains(written.name())
        && (ownsProcess || !isSystemProperty);
  }

  /** Returns whether another setting refers to this one, such as {@code ${VARVE_ADMIN_HASH}}. */
  private static boolean isPlaceholder(WrittenSetting written, List<WrittenSetting> all) {
    String begin = "${" + written.name();
    return all.stream()
        .map(WrittenSetting::text)
        .anyMatch(text -> text.contains(begin + "}") || text.contains(begin + ":"));
  }

  private static void checkAmount(String name, String text, Class<?> type) {
    boolean isDuration = type == Duration.class;
    if (text.matches("[+-]?[0-9]+") && !text.matches("[+-]?0+")) {
      throw new FailureAnalyzedException(
          "The setting %s is %s, without a unit.".formatted(name, text),
          isDuration ? "Add ms, s, m, h or d." : "Add B, KB, MB or GB.");
    }
    if (isDuration && isTooLong(text)) {
      throw new FailureAnalyzedException(
          "The setting %s is %s, which is above 100 years.".formatted(name, text),
          "Set it to 36500d or less.");
    }
  }

  private static boolean isTooLong(String duration) {
    try {
      return DurationStyle.detectAndParse(duration).compareTo(FieldValidation.MAX_DURATION) > 0;
    } catch (IllegalArgumentException _) {
      return false; // binding reports what is no duration
    }
  }
}
