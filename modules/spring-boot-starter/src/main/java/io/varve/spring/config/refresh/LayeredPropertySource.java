package io.varve.spring.config.refresh;

import java.util.List;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Combines several property sources into one source, so that all of them can be replaced in one
 * step. Spring Boot still binds the layers as separate sources, so a list in an upper layer
 * completely replaces the same list in a lower layer.
 */
final class LayeredPropertySource extends CompositePropertySource {
  private final ConfigurableEnvironment layers = new AbstractEnvironment() {};

  /** Creates the source. An earlier element of {@code sources} overrides a later element. */
  LayeredPropertySource(String name, List<PropertySource<?>> sources) {
    super(name);
    for (PropertySource<?> source : sources) {
      super.addPropertySource(source);
      layers.getPropertySources().addLast(source);
    }
  }

  /**
   * Returns the layers as an environment, because Spring Boot's binder descends into a property
   * source whose underlying source is an environment.
   */
  @Override
  public Object getSource() {
    return layers;
  }
}
