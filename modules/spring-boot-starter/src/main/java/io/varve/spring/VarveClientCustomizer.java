package io.varve.spring;

import io.varve.client.VarveClient;

/** A bean that sets what has no property, such as the retries. They are called in their order. */
@FunctionalInterface
public interface VarveClientCustomizer {
  /** Changes the client that is about to be made. */
  void customize(VarveClient.Builder client);
}
