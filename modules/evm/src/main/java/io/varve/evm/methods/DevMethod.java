package io.varve.evm.methods;

import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Registers a control of a dev chain under the names that Hardhat and anvil use. */
final class DevMethod {
  private DevMethod() {}

  /** Returns {@code hardhat_NAME} and {@code anvil_NAME}. */
  static Stream<RpcMethod> of(String name, MethodKind kind, int maxParams, RpcMethod.Body body) {
    return Stream.of("hardhat_", "anvil_")
        .map(prefix -> new RpcMethod(prefix + name, kind, maxParams, body));
  }

  /**
   * Returns both names for a control without a result. Hardhat's method returns true, and anvil's
   * method returns null.
   */
  static Stream<RpcMethod> ofCommand(String name, int maxParams, Consumer<Params> command) {
    return Stream.of(
        command("hardhat_" + name, maxParams, command),
        command("anvil_" + name, maxParams, command));
  }

  /** Returns a single control method, which has no result. */
  static RpcMethod command(String name, int maxParams, Consumer<Params> command) {
    Boolean result = name.startsWith("anvil_") ? null : Boolean.TRUE;
    return new RpcMethod(
        name,
        MethodKind.DEV,
        maxParams,
        params -> {
          command.accept(params);
          return result;
        });
  }
}
