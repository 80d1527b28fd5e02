package io.varve.security;

import java.util.Map;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Reads the tokens from the configuration files again while the service runs. These are the files
 * of {@code spring.config.location} and similar properties, and their imports, such as the
 * directory of a Secret.
 */
public final class TokenSettingsReader {
  private static final Bindable<Map<String, TokenSettings>> TOKENS =
      Bindable.mapOf(String.class, TokenSettings.class);

  private final ConfigurableEnvironment started;

  /** Reads the files from which {@code started} was built. */
  public TokenSettingsReader(ConfigurableEnvironment started) {
    this.started = started;
  }

  /**
   * Returns the tokens that a start would find now. Throws the exceptions of Spring Boot for files
   * that it cannot read.
   */
  public TokenReloader.Reading tokens() {
    ConfigurableEnvironment read = readAgain();
    String name = SecurityProperties.PREFIX + ".tokens";
    return new TokenReloader.Reading(
        Binder.get(read).bind(name, TOKENS, new IgnoreErrorsBindHandler()).orElseGet(Map::of),
        () -> {
          UnknownPropertyCheck.check(read);
          var _ = Binder.get(read).bind(name, TOKENS);
        });
  }

  /** Rereads the files. Arguments, variables and other sources keep their initial values. */
  private ConfigurableEnvironment readAgain() {
    ConfigurableEnvironment read = new StandardEnvironment();
    MutablePropertySources sources = read.getPropertySources();
    sources.forEach(source -> sources.remove(source.getName()));
    for (PropertySource<?> source : started.getPropertySources()) {
      if (!isFromFile(source)
          && !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
        sources.addLast(source);
      }
    }
    ConfigDataEnvironmentPostProcessor.applyTo(read);
    ConfigurationPropertySources.attach(read);
    return read;
  }

  /** Whether a source is a configuration file. Only such files have these two source types. */
  private static boolean isFromFile(PropertySource<?> source) {
    return source instanceof OriginTrackedMapPropertySource
        || source instanceof ConfigTreePropertySource;
  }
}
