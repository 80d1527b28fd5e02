package io.varve.spring.config.refresh;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** The levels that {@code logging.level} sets, by the name of a logger or of a group. */
public record LogLevels(Map<String, LogLevel> byName) {
  private static final String PREFIX = "logging.level";

  public static LogLevels of(ConfigurableEnvironment environment)
      throws InvalidConfigurationException {
    try {
      return new LogLevels(
          Binder.get(environment)
              .bind(PREFIX, Bindable.mapOf(String.class, LogLevel.class))
              .orElseGet(Map::of));
    } catch (BindException e) {
      throw new InvalidConfigurationException(
          "The property " + e.getName() + " must be one of " + List.of(LogLevel.values()) + ".");
    }
  }

  /**
   * Sets the levels that differ from {@code earlier}. A logger whose level was removed inherits the
   * level of its parent again.
   */
  public void apply(LogLevels earlier, ConfigurableApplicationContext context) {
    LoggingSystem system = context.getBeanProvider(LoggingSystem.class).getIfAvailable();
    LoggerGroups groups =
        context.getBeanProvider(LoggerGroups.class).getIfAvailable(LoggerGroups::new);
    Set<String> names = new TreeSet<>(byName.keySet());
    names.addAll(earlier.byName.keySet());
    names.removeIf(name -> byName.get(name) == earlier.byName.get(name));
    if (system == null) {
      return;
    }
    for (String name : names) {
      LoggerGroup group = groups.get(name);
      if (name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
        system.setLogLevel(null, byName.getOrDefault(name, LogLevel.INFO));
      } else {
        List<String> loggers =
            group != null && group.hasMembers() ? group.getMembers() : List.of(name);
        loggers.forEach(
            logger -> system.setLogLevel(logger, byName.getOrDefault(logger, byName.get(name))));
      }
    }
  }
}
