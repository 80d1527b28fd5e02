package io.varve.spring;

import io.varve.client.VarveClient;

/**
 * A callback for setting client options that have no configuration property, such as the retry
 * policy. Declare a customizer as a bean. Several customizers are applied according to their
 * {@code @Order}.
 */
@FunctionalInterface
public interface VarveClientCustomizer {
  /** Customizes the builder before the client is created. */
  void customize(VarveClient.Builder client);
}
