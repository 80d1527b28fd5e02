package io.varve.spring.config;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The properties of an application before and after a change. Both environments are copies that the
 * application does not use.
 *
 * @param names the names of the properties whose values differ, including properties that change
 *     through a placeholder
 */
record ConfigurationChange(
    ConfigurableEnvironment before, ConfigurableEnvironment after, Set<String> names) {
  static ConfigurationChange of(ConfigurableEnvironment before, ConfigurableEnvironment after) {
    var old = new EffectiveProperties(before);
    var next = new EffectiveProperties(after);
    Set<String> names = new TreeSet<>(old.names());
    names.addAll(next.names());
    names.removeIf(
        name ->
            Objects.equals(old.valueOf(name), next.valueOf(name))
                && (old.names().contains(name) == next.names().contains(name)
                    || !next.isStored(name)));
    return new ConfigurationChange(before, after, names);
  }

  ConfigurationChange reversed() {
    return new ConfigurationChange(after, before, names);
  }

  /** Returns the changed properties below {@code prefix}. */
  List<ConfigurationPropertyName> below(String prefix) {
    return names.stream()
        .map(EffectiveProperties::nameOf)
        .filter(ConfigurationPropertyName.of(prefix)::isAncestorOf)
        .toList();
  }
}
