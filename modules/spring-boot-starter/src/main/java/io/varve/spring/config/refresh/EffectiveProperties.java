package io.varve.spring.config.refresh;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The properties of an environment as the binder sees them: with relaxed names, and with each list
 * from a single source. Sources that cannot list their names are left out, because one such source
 * generates random values.
 */
public final class EffectiveProperties {
  /** The source in which Spring Cloud puts decrypted values above all other sources. */
  public static final String DECRYPTED = "decrypted";

  private final ConfigurableEnvironment listed;
  private final Set<String> names = new HashSet<>();
  private final Set<String> storedNames = new LinkedHashSet<>();

  public EffectiveProperties(ConfigurableEnvironment environment) {
    listed =
        Environments.copy(
            environment,
            Environments.sourcesOf(environment).stream()
                .filter(EnumerablePropertySource.class::isInstance)
                .toList());
    for (PropertySource<?> source : Environments.sourcesOf(listed)) {
      List<String> own = List.of(((EnumerablePropertySource<?>) source).getPropertyNames());
      names.addAll(own);
      if (source.getName().startsWith(Environments.STORED)) {
        storedNames.addAll(own);
      }
    }
    // These have had their effect on the list of sources.
    names.removeIf(
        name -> name.startsWith("spring.config.") || name.startsWith("spring.profiles."));
    storedNames.retainAll(names);
    ConfigurationPropertyCaching.get(listed).enable();
  }

  static ConfigurationPropertyName nameOf(String name) {
    return ConfigurationPropertyName.adapt(name, '.');
  }

  public Set<String> names() {
    return names;
  }

  /** The names of the properties in Varve, in the order of their sources. */
  Set<String> storedNames() {
    return storedNames;
  }

  /** Returns the value with its placeholders resolved, or null. */
  @Nullable String valueOf(String name) {
    try {
      ConfigurationPropertySource source = sourceOf(nameOf(name));
      ConfigurationProperty relaxed =
          source == null ? null : source.getConfigurationProperty(nameOf(name));
      if (source == null || relaxed == null) {
        return null;
      }
      Object exact =
          source.getUnderlyingSource() instanceof PropertySource<?> raw
              ? raw.getProperty(name)
              : null;
      return listed.resolvePlaceholders(
          Objects.requireNonNullElse(exact, relaxed.getValue()).toString());
    } catch (RuntimeException e) {
      // A circular placeholder or a wrong ciphertext, which no bean can bind.
      return "${" + name + "}";
    }
  }

  /** Whether the value in effect is from Varve. */
  boolean isStored(String name) {
    try {
      ConfigurationPropertySource source = sourceOf(nameOf(name));
      return source == null
          || (source.getUnderlyingSource() instanceof PropertySource<?> raw
              && (raw.getName().startsWith(Environments.STORED)
                  || raw.getName().equals(DECRYPTED)));
    } catch (RuntimeException e) {
      return true; // a wrong ciphertext
    }
  }

  /**
   * Returns the stored properties that have no effect, because a variable, an argument or an
   * external file sets them too.
   */
  public List<String> shadowed() {
    return storedNames.stream().filter(name -> !isStored(name)).sorted().toList();
  }

  private @Nullable ConfigurationPropertySource sourceOf(ConfigurationPropertyName name) {
    ConfigurationPropertyName list =
        name.chop(
            IntStream.range(0, name.getNumberOfElements())
                .filter(name::isNumericIndex)
                .findFirst()
                .orElse(name.getNumberOfElements()));
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(listed)) {
      if (source.getConfigurationProperty(name) != null
          || source.getConfigurationProperty(list) != null
          || source.getConfigurationProperty(list.append("[0]")) != null
          || source.containsDescendantOf(list.append("[0]"))
              == ConfigurationPropertyState.PRESENT) {
        return source;
      }
    }
    return null;
  }
}
