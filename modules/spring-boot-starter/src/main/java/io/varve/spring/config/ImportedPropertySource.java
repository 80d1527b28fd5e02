package io.varve.spring.config;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** The properties of one import, as they were read at startup. */
final class ImportedPropertySource extends LayeredPropertySource {
  private final VarveConfigDataResource resource;
  private final @Nullable Long revision;

  /** Creates the source. {@code revision} is null if nothing was read from the server. */
  ImportedPropertySource(
      VarveConfigDataResource resource, @Nullable Long revision, List<PropertySource<?>> layers) {
    super("varve:" + resource.prefix(), layers);
    this.resource = resource;
    this.revision = revision;
  }

  /** Returns a source that only marks the place of an import among the other sources. */
  static ImportedPropertySource empty(VarveConfigDataResource resource) {
    return new ImportedPropertySource(resource, null, List.of());
  }

  /** Returns the imports of an environment. An earlier import overrides a later import. */
  static List<ImportedPropertySource> allOf(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(ImportedPropertySource.class::isInstance)
        .map(ImportedPropertySource.class::cast)
        .toList();
  }

  VarveConfigDataResource resource() {
    return resource;
  }

  @Nullable Long revision() {
    return revision;
  }
}
