package io.varve.config.settings;

import io.varve.config.settings.binding.KnownSettings;
import io.varve.config.settings.binding.RawSetting;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.unit.DataSize;

/** Refuses to start if a setting below {@code varve} is unknown or lacks a unit. */
public final class SettingsCheck {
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

  private final List<Class<? extends Record>> withoutEvm;
  private final Supplier<List<Class<? extends Record>>> allRecords;
  private final Duration maxDuration;

  /**
   * Creates a check against these properties records.
   *
   * @param withoutEvm the records that suffice unless a setting of the EVM is present
   * @param maxDuration 100 years, the longest duration that the service can compute with
   */
  public SettingsCheck(
      List<Class<? extends Record>> withoutEvm,
      Supplier<List<Class<? extends Record>>> allRecords,
      Duration maxDuration) {
    this.withoutEvm = withoutEvm;
    this.allRecords = allRecords;
    this.maxDuration = maxDuration;
  }

  /**
   * Throws {@link FailureAnalyzedException} for the first setting that is wrong.
   *
   * @param ownsProcess false if the server runs in another program's JVM, whose system properties
   *     are not checked
   */
  public void check(ConfigurableEnvironment environment, boolean ownsProcess) {
    List<RawSetting> all = RawSetting.in(environment.getPropertySources());
    boolean namesEvm = all.stream().anyMatch(written -> written.isAtOrBelow("varve.evm"));
    KnownSettings known = new KnownSettings(namesEvm ? allRecords.get() : withoutEvm);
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

  private FailureAnalyzedException refusal(RawSetting unknown) {
    return new FailureAnalyzedException(
        new KnownSettings(allRecords.get()).describeUnknown(unknown),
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

  private void checkAmount(String name, String text, Class<?> type) {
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

  private boolean isTooLong(String duration) {
    try {
      return DurationStyle.detectAndParse(duration).compareTo(maxDuration) > 0;
    } catch (IllegalArgumentException _) {
      return false; // binding reports an invalid duration
    }
  }
}
