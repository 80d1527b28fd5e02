package io.varve.spring;

import io.varve.client.VarveClient;

/** Sets options of the client that have no property, such as retries. Beans apply in order. */
@FunctionalInterface
public interface VarveClientCustomizer {
  /** Customizes the builder before the client is created. */
  void customize(VarveClient.Builder client);
}
