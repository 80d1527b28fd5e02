package io.varve.spring;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.cfg.PackageVersion;

/**
 * Stops the startup if the application uses unsupported library versions. Without this check, the
 * application would fail later with an error that does not mention Varve.
 */
final class SupportedVersions {
  private static final Pattern OLD_BOOT = Pattern.compile("([12]|3\\.[0-4])\\..*");

  /**
   * A class that was added in jackson-annotations 2.21. Jackson 3.1 cannot initialize a mapper
   * without this class.
   */
  private static final String NEWEST_ANNOTATION =
      "com.fasterxml.jackson.annotation.JsonSerializeAs";

  private SupportedVersions() {}

  /** Throws {@link VarveStartupException} unless the starter works with these libraries. */
  static void require(@Nullable String bootVersion, ClassLoader libraries) {
    if (bootVersion != null && OLD_BOOT.matcher(bootVersion).matches()) {
      throw new VarveStartupException(
          "Varve's starter needs Spring Boot 3.5 or 4, but this application has "
              + bootVersion
              + ".",
          null);
    }
    // Spring Boot 4.0 may use Jackson 3.0, and then provides a matching version of the annotations.
    if (PackageVersion.VERSION.getMinorVersion() > 0
        && !ClassUtils.isPresent(NEWEST_ANNOTATION, libraries)) {
      throw new VarveStartupException(
          "Varve needs jackson-annotations 2.21 or newer: upgrade to Spring Boot 3.5.13 or newer,"
              + " or set the build property jackson-bom.version to 2.21.4.",
          null);
    }
  }
}
