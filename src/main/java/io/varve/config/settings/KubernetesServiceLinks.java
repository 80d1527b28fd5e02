package io.varve.config.settings;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.support.SystemEnvironmentPropertySourceEnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps the variables that Kubernetes sets for each Service from being read as settings.
 *
 * <p>A Service named {@code varve-cluster} yields {@code VARVE_CLUSTER_PORT=tcp://10.0.0.1:8080},
 * and a Service named {@code varve-mirrors} would define a mirror. Such variables are moved to a
 * source without relaxed binding, where placeholders still find them.
 */
public final class KubernetesServiceLinks implements EnvironmentPostProcessor, Ordered {
  private static final String VARIABLES =
      StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

  /** Matches {@code NAME=value}. */
  private static final Pattern LINK =
      Pattern.compile(
          "VARVE_(\\w+_)?(SERVICE_HOST=.*"
              + "|SERVICE_PORT(_\\w+)?=[0-9]+"
              + "|PORT=(tcp|udp|sctp)://.*"
              + "|PORT_[0-9]+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?=.*)");

  /** Runs before Spring Boot wraps the variables to track their origin. */
  @Override
  public int getOrder() {
    return SystemEnvironmentPropertySourceEnvironmentPostProcessor.DEFAULT_ORDER - 1;
  }

  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    MutablePropertySources sources = environment.getPropertySources();
    if (!(sources.get(VARIABLES) instanceof SystemEnvironmentPropertySource variables)) {
      return;
    }
    Map<String, Object> links = new HashMap<>();
    Map<String, Object> others = new HashMap<>();
    variables
        .getSource()
        .forEach(
            (name, value) ->
                (LINK.matcher(name + "=" + value).matches() ? links : others).put(name, value));
    if (!links.isEmpty()) {
      sources.replace(VARIABLES, new SystemEnvironmentPropertySource(VARIABLES, others));
      sources.addAfter(VARIABLES, new MapPropertySource("kubernetes-service-links", links));
    }
  }
}
