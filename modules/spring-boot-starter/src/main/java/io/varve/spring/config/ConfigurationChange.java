package io.varve.spring.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;

/**
 * The properties of an application before and after a change. Both environments are copies that the
 * application does not use.
 *
 * @param names the names of the properties whose values differ, including properties that change
 *     through a placeholder
 */
record ConfigurationChange(
    ConfigurableEnvironment before, ConfigurableEnvironment after, Set<String> names) {
  /**
   * Computes the change that results if {@code next} replaces the property source that has the same
   * name.
   */
  static ConfigurationChange of(ConfigurableEnvironment environment, PropertySource<?> next) {
    ConfigurableEnvironment before = copy(environment);
    ConfigurableEnvironment after = copy(environment);
    after.getPropertySources().replace(next.getName(), next);
    Map<String, @Nullable String> oldValues = values(before);
    Map<String, @Nullable String> newValues = values(after);
    Set<String> names = new TreeSet<>(oldValues.keySet());
    names.addAll(newValues.keySet());
    names.removeIf(name -> Objects.equals(oldValues.get(name), newValues.get(name)));
    return new ConfigurationChange(before, after, names);
  }

  private static ConfigurableEnvironment copy(ConfigurableEnvironment environment) {
    ConfigurableEnvironment copy = new AbstractEnvironment() {};
    environment.getPropertySources().stream()
        .filter(
            source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
        .forEach(copy.getPropertySources()::addLast);
    ConfigurationPropertySources.attach(copy);
    return copy;
  }

  /**
   * Returns the resolved values of all properties. Sources that cannot list their property names
   * are ignored, because one such source generates random values.
   */
  private static Map<String, @Nullable String> values(ConfigurableEnvironment environment) {
    MutablePropertySources listed = new MutablePropertySources();
    Set<String> names = new HashSet<>();
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> enumerable) {
        listed.addLast(source);
        Collections.addAll(names, enumerable.getPropertyNames());
      }
    }
    var resolver = new PropertySourcesPropertyResolver(listed);
    resolver.setIgnoreUnresolvableNestedPlaceholders(true);
    Map<String, @Nullable String> values = new HashMap<>();
    for (String name : names) {
      try {
        values.put(name, Objects.toString(resolver.getProperty(name, Object.class), null));
      } catch (IllegalArgumentException e) {
        values.put(name, "${" + name + "}"); // a circular placeholder, which no bean can bind
      }
    }
    return values;
  }

  ConfigurationChange reversed() {
    return new ConfigurationChange(after, before, names);
  }

  /** Whether a property below {@code prefix} changes. */
  boolean touches(String prefix) {
    return !below(prefix, names.stream()).isEmpty();
  }

  /**
   * Returns the properties below {@code prefix} that have no value any more, without the prefix.
   */
  List<ConfigurationPropertyName> removedBelow(String prefix) {
    return below(prefix, names.stream().filter(name -> !after.containsProperty(name)));
  }

  private static List<ConfigurationPropertyName> below(String prefix, Stream<String> candidates) {
    ConfigurationPropertyName root = ConfigurationPropertyName.of(prefix);
    return candidates
        .map(name -> ConfigurationPropertyName.adapt(name, '.'))
        .filter(root::isAncestorOf)
        .map(name -> name.subName(root.getNumberOfElements()))
        .toList();
  }
}
