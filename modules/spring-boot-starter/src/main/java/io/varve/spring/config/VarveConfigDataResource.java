package io.varve.spring.config;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataResource;

/**
 * The keys that a location {@code varve:PREFIX} refers to. Locations with the same prefix are
 * imported only once.
 */
final class VarveConfigDataResource extends ConfigDataResource {
  private final ImportLocation location;
  private final @Nullable List<String> profiles;
  private final LoadingPass pass;

  /**
   * Creates the resource. {@code profiles} is null for the part that activates profiles, which
   * Spring Boot loads first.
   */
  VarveConfigDataResource(
      ImportLocation location, @Nullable List<String> profiles, LoadingPass pass) {
    super(location.isOptional());
    this.location = location;
    this.profiles = profiles;
    this.pass = pass;
  }

  ConfigData load() {
    return profiles == null ? pass.profileSettings(location) : pass.load(this, location, profiles);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VarveConfigDataResource resource
        && location.prefix().equals(resource.location.prefix())
        && Objects.equals(profiles, resource.profiles);
  }

  @Override
  public int hashCode() {
    return location.prefix().hashCode();
  }

  @Override
  public String toString() {
    return location + " at " + pass.stored().urls();
  }
}
