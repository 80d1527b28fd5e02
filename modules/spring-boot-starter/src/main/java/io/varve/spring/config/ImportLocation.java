package io.varve.spring.config;

import io.varve.spring.VarveStartupException;
import io.varve.spring.config.refresh.Environments;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.StandardConfigDataResource;

/**
 * A location {@code varve:PREFIX}, with its option.
 *
 * @param prefix ends with a slash
 * @param tag the tag whose state is imported instead of the present, or null
 * @param fallback the tag on which the application starts if it rejects the present, or null
 */
record ImportLocation(
    String prefix,
    @Nullable String tag,
    @Nullable String fallback,
    boolean isOptional,
    Importer importer) {
  static final String SCHEME = Environments.STORED;

  private static final Pattern FORM =
      Pattern.compile("([^?]*?)/?(?:\\?(?:tag=([^&]+)|fallback=([^&]+)))?");

  /** Where the import is written. */
  enum Importer {
    FILE,
    PROFILE_FILE,
    OTHER
  }

  static ImportLocation of(ConfigDataLocation location, @Nullable ConfigDataResource parent) {
    Matcher parts = FORM.matcher(location.getNonPrefixedValue(SCHEME));
    if (!parts.matches()) {
      throw new VarveStartupException(
          "Cannot import "
              + location
              + ". After the prefix, write either ?tag=NAME or ?fallback=NAME.",
          null);
    }
    Importer importer = Importer.OTHER;
    if (parent instanceof StandardConfigDataResource file) {
      importer = file.getProfile() == null ? Importer.FILE : Importer.PROFILE_FILE;
    }
    return new ImportLocation(
        parts.group(1) + "/", parts.group(2), parts.group(3), location.isOptional(), importer);
  }

  /**
   * Returns the base prefix, followed by the prefix of each profile, which is named as in Spring
   * Cloud Consul.
   */
  List<String> prefixes(List<String> profiles) {
    String stem = prefix.substring(0, prefix.length() - 1);
    return Stream.concat(
            Stream.of(prefix), profiles.stream().map(profile -> stem + "," + profile + "/"))
        .toList();
  }

  @Override
  public String toString() {
    return SCHEME + prefix + (tag == null ? "" : "?tag=" + tag);
  }
}
