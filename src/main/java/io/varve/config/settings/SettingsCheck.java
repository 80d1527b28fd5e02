package io.varve.config.settings;

import io.varve.config.settings.binding.KnownSettings;
import io.varve.config.settings.binding.RawSetting;
import io.varve.security.SecurityProperties;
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
 * Refuses to start if a setting below {@code varve} is unknown or lacks a unit, before any bean is
 * created.
 */
final class SettingsCheck implements EnvironmentPostProcessor {
  /** Variables of the command line, the launchers, the chart and the examples. */
  private static final Set<String> TOOL_VARIABLES =
      Set.of(
          "VARVE_CACHE_DIR",
          "VARVE_CACERT",
          "VARVE_CERT",
          "VARVE_CURL_OPTIONS",
          "VARVE_FENCING_TOKEN",
          "VARVE_KEY",
          "VARVE_LOCK_KEY",
          "VARVE_MEMORY",
          "VARVE_MIRROR_URL",
          "VARVE_JAR",
          "VARVE_JAVA_OPTIONS",
          "VARVE_RPC_URL",
          "VARVE_TOKEN",
          "VARVE_URL");

  /** The prefix of the Spring Boot starter's settings, which may share a file with a server's. */
  private static final String CLIENT_PREFIX = "varve.client";

  /** The properties records of all features, enabled or not, except the record of the EVM. */
  private static final List<Class<? extends Record>> RECORDS =
      List.of(
          AuditProperties.class,
          BackupProperties.class,
          CheckpointProperties.class,
          ClusterProperties.class,
          EtcdProperties.class,
          LimitsProperties.class,
          LogProperties.class,
          ScrubProperties.class,
          SecurityProperties.class,
          StoreProperties.class,
          MirrorProperties.class,
          TransactionProperties.class,
          WatchProperties.class);

  /** Returns all properties records. This loads the EVM's classes, which most starts avoid. */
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
   * @param ownsProcess false if the server runs in another program's JVM, whose system properties
   *     are not checked
   */
  static void check(ConfigurableEnvironment environment, boolean ownsProcess) {
    List<RawSetting> all = RawSetting.in(environment.getPropertySources());
    boolean namesEvm = all.stream().anyMatch(written -> written.isAtOrBelow("varve.evm"));
    KnownSettings known = new KnownSettings(namesEvm ? allRecords() : RECORDS);
    for (RawSetting written : all) {
      if (!isServerSetting(written, ownsProcess)) {
        continue;
      }
      Class<?> type = known.typeOf(written);
      if (type == Duration.class || type == DataSize.class) {
        checkAmount(written.name(), environment.resolvePlaceholders(written.text()).strip(), type);
      } else if (!known.contains(written) && !isPlaceholder(written, all)) {
        throw refusal(written);
      }
    }
  }

  private static FailureAnalyzedException refusal(RawSetting unknown) {
    return new FailureAnalyzedException(
        new KnownSettings(allRecords()).describeUnknown(unknown),
        "Correct or remove it. All settings are in docs/reference/settings.md.");
  }

  private static boolean isServerSetting(RawSetting written, boolean ownsProcess) {
    boolean isSystemProperty =
        written
            .source()
            .getName()
            .equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    return written.elements().size() > 1
        && written.isAtOrBelow("varve")
        && !written.isAtOrBelow(CLIENT_PREFIX)
        && !TOOL_VARIABLES.contains(written.name())
        && (ownsProcess || !isSystemProperty);
  }

  /** Whether another setting uses this setting as a placeholder: {@code ${VARVE_ADMIN_HASH}}. */
  private static boolean isPlaceholder(RawSetting written, List<RawSetting> all) {
    String placeholder = "${" + written.name();
    return all.stream()
        .map(RawSetting::text)
        .anyMatch(text -> text.contains(placeholder + "}") || text.contains(placeholder + ":"));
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
      return false; // binding reports an invalid duration
    }
  }
}
