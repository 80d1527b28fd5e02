package io.varve.spring.config;

import java.util.List;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Several property sources as one, so that they can be replaced in one step. Spring Boot still
 * binds them as separate sources: a list in an upper layer replaces that of a lower layer whole.
 */
class LayeredPropertySource extends CompositePropertySource {
  private final ConfigurableEnvironment layers = new AbstractEnvironment() {};

  /** An earlier one of {@code sources} overrides a later one. */
  LayeredPropertySource(String name, List<PropertySource<?>> sources) {
    super(name);
    for (PropertySource<?> source : sources) {
      super.addPropertySource(source);
      layers.getPropertySources().addLast(source);
    }
  }

  /** Spring Boot's binder descends into a property source whose source is an environment. */
  @Override
  public final Object getSource() {
    return layers;
  }
}
