package io.varve.security;

import io.varve.config.settings.binding.KnownSettings;
import io.varve.config.settings.binding.RawSetting;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Rejects unknown keys below {@code varve.security}, whenever the tokens are read. A mistyped key
 * could give a token more rights than intended.
 */
public final class UnknownPropertyCheck {
  private static final KnownSettings KNOWN = new KnownSettings(List.of(SecurityProperties.class));

  /** The settings that restrict, as they read if their line lacks some indentation. */
  private static final Pattern MISPLACED =
      Pattern.compile("(varve\\.)?((write|secret)?prefixes|expiresat)(\\.\\d+)?");

  /** What a wrong encoding leaves in a variable, an argument or a file of a configuration tree. */
  private static final Pattern MISREAD = Pattern.compile("[\\x{FEFF}\\x{FFFD}\\x00]");

  /** Outside YAML, this becomes part of a prefix, which then hides nothing. */
  private static final Pattern YAML_SYNTAX = Pattern.compile("^[\"'\\[]|\\s#");

  private static final String SECRET_PREFIXES = SecurityProperties.PREFIX + ".secretprefixes";

  private UnknownPropertyCheck() {}

  /**
   * Throws {@link SecuritySettingsException} for a key that is not known, or that would be ignored.
   */
  public static void check(ConfigurableEnvironment environment) {
    List<RawSetting> all = RawSetting.in(environment.getPropertySources());
    checkPlaces(
        all.stream()
            .filter(each -> each.source() instanceof OriginTrackedMapPropertySource)
            .toList());
    for (RawSetting written : all) {
      if (written.isAtOrBelow(SecurityProperties.PREFIX) && !KNOWN.contains(written)) {
        throw new SecuritySettingsException(
            KNOWN.describeUnknown(written), "Correct or remove it.");
      }
      checkText(written);
    }
  }

  private static void checkText(RawSetting written) {
    if (written.isAtOrBelow(SecurityProperties.PREFIX) && MISREAD.matcher(written.text()).find()) {
      throw new SecuritySettingsException(
          "The setting " + written + " has a byte-order mark, or is not UTF-8 text.",
          "Save its file as UTF-8 without that mark. For a variable, set LC_ALL=C.UTF-8.");
    }
    if (written.isAtOrBelow(SECRET_PREFIXES) && YAML_SYNTAX.matcher(written.text()).find()) {
      throw new SecuritySettingsException(
          "The setting " + written + " has quotes, brackets or a comment as part of a prefix.",
          "Remove them. If a prefix really has them, write it in Base64 after b64:.");
    }
  }

  private static void checkPlaces(List<RawSetting> inFiles) {
    for (RawSetting written : inFiles) {
      if (MISPLACED.matcher(String.join(".", written.elements())).matches()) {
        throw new SecuritySettingsException(
            "The setting " + written + " is outside varve.security, where it restricts nothing.",
            "Correct its indentation.");
      }
    }
    if (inFiles.stream()
            .filter(each -> each.isAtOrBelow(SECRET_PREFIXES))
            .map(RawSetting::source)
            .distinct()
            .count()
        > 1) {
      throw new SecuritySettingsException(
          "Two documents set varve.security.secret-prefixes, and one list would replace the other.",
          "Put all secret prefixes into one list.");
    }
  }
}
