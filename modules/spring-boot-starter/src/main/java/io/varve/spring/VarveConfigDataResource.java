package io.varve.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;

/** The keys that a location {@code varve:PREFIX} names. Equal prefixes are imported once. */
final class VarveConfigDataResource extends ConfigDataResource {
  private final String prefix;
  private final PropertiesConnectionDetails connection;

  VarveConfigDataResource(
      String prefix, PropertiesConnectionDetails connection, boolean isOptional) {
    super(isOptional);
    this.prefix = prefix;
    this.connection = connection;
  }

  String prefix() {
    return prefix;
  }

  PropertiesConnectionDetails connection() {
    return connection;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VarveConfigDataResource resource && prefix.equals(resource.prefix);
  }

  @Override
  public int hashCode() {
    return prefix.hashCode();
  }

  @Override
  public String toString() {
    return "varve:" + prefix + " at " + connection.getUrls();
  }
}
