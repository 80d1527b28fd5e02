package io.varve.spring.config.refresh;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Copies environments, and changes the property sources of a running application. */
public final class Environments {
  /** Begins the name of every property source from Varve. */
  public static final String STORED = "varve:";

  /** All messages about live configuration have one logger. */
  static final String LOGGER = "io.varve.spring.config.LiveConfiguration";

  private static final String COVER = "varve";

  private Environments() {}

  /** Returns the sources, without the source through which Spring Boot reads the others. */
  public static List<PropertySource<?>> sourcesOf(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(
            source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
        .toList();
  }

  public static ConfigurableEnvironment copy(ConfigurableEnvironment environment) {
    return copy(environment, sourcesOf(environment));
  }

  /**
   * Returns an environment with these sources, and with the kind and the profiles of {@code model}.
   */
  public static ConfigurableEnvironment copy(
      ConfigurableEnvironment model, List<PropertySource<?>> sources) {
    ConfigurableEnvironment copy =
        model.getClass().getName().startsWith("org.springframework.boot.")
            ? BeanUtils.instantiateClass(model.getClass())
            : new StandardEnvironment();
    copy.getPropertySources().forEach(source -> copy.getPropertySources().remove(source.getName()));
    sources.forEach(copy.getPropertySources()::addLast);
    copy.setConversionService(model.getConversionService());
    setProfiles(copy, model);
    ConfigurationPropertySources.attach(copy);
    return copy;
  }

  public static void setProfiles(ConfigurableEnvironment target, ConfigurableEnvironment model) {
    target.setActiveProfiles(model.getActiveProfiles());
    target.setDefaultProfiles(model.getDefaultProfiles());
  }

  public static List<String> profilesOf(ConfigurableEnvironment environment) {
    return List.of(
        environment.getActiveProfiles().length > 0
            ? environment.getActiveProfiles()
            : environment.getDefaultProfiles());
  }

  /**
   * Makes {@code wanted} the sources of an environment. Readers see all of the change or nothing,
   * because a single source with the whole state covers the list while the list is rearranged.
   */
  public static void install(ConfigurableEnvironment environment, List<PropertySource<?>> wanted) {
    MutablePropertySources sources = environment.getPropertySources();
    List<PropertySource<?>> old = sourcesOf(environment);
    Set<PropertySource<?>> staying = Collections.newSetFromMap(new IdentityHashMap<>());
    staying.addAll(wanted);
    // Above that source, the cover would answer without relaxed binding.
    PropertySource<?> attached =
        sources.stream()
            .filter(ConfigurationPropertySources::isAttachedConfigurationPropertySource)
            .findFirst()
            .orElse(old.get(0));
    sources.addAfter(attached.getName(), new LayeredPropertySource(COVER, old));
    old.stream()
        .filter(source -> !staying.contains(source))
        .forEach(source -> sources.remove(source.getName()));
    sources.replace(COVER, new LayeredPropertySource(COVER, wanted));
    wanted.forEach(sources::addLast);
    sources.remove(COVER);
  }
}
