package io.varve.client;

import io.varve.client.internal.ClientRuntime;

/** Lets the tests of the other packages build a client that has their clock. */
public final class Clients {
  private Clients() {}

  public static VarveClient build(VarveClient.Builder builder, ClientRuntime runtime) {
    return builder.build(runtime);
  }
}
