package io.varve.security;

import io.varve.config.settings.binding.KnownSettings;
import io.varve.config.settings.binding.RawSetting;
import java.util.List;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Rejects unknown keys below {@code varve.security}, whenever the tokens are read. A mistyped key
 * could give a token more rights than intended.
 */
public final class UnknownPropertyCheck {
  private static final KnownSettings KNOWN = new KnownSettings(List.of(SecurityProperties.class));

  private UnknownPropertyCheck() {}

  /** Throws {@link SecuritySettingsException} for a key that is not known. */
  public static void check(ConfigurableEnvironment environment) {
    for (RawSetting written : RawSetting.in(environment.getPropertySources())) {
      if (written.isAtOrBelow(SecurityProperties.PREFIX) && !KNOWN.contains(written)) {
        throw new SecuritySettingsException(
            KNOWN.describeUnknown(written), "Correct or remove it.");
      }
    }
  }
}
