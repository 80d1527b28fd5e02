package io.varve.spring.config.refresh;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * An empty property source that notes which properties are asked for during the start: by
 * conditions, schedules, and constructors that read the environment. Those readers never ask again.
 */
public final class StartupReads extends EnumerablePropertySource<Object> {
  /** The classes whose reads are repeated after a change. */
  private static final Set<String> REPEATING =
      Set.of(
          "org.springframework.boot.context.properties.ConfigurationPropertiesBinder",
          "org.springframework.boot.context.logging.LoggingApplicationListener",
          "org.springframework.cloud.context.scope.GenericScope");

  private final Thread starting = Thread.currentThread();
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  public StartupReads() {
    super("varveStartupReads");
  }

  @Override
  public String[] getPropertyNames() {
    return new String[0];
  }

  @Override
  public @Nullable Object getProperty(String property) {
    if (Thread.currentThread().equals(starting)
        && !names.contains(property)
        && StackWalker.getInstance()
            .walk(frames -> frames.noneMatch(frame -> REPEATING.contains(frame.getClassName())))) {
      names.add(property);
    }
    return null;
  }

  /** Leaves the environment, and returns the properties that were read. */
  Set<ConfigurationPropertyName> finish(ConfigurableEnvironment environment) {
    environment.getPropertySources().remove(getName());
    return names.stream().map(EffectiveProperties::nameOf).collect(Collectors.toSet());
  }
}
