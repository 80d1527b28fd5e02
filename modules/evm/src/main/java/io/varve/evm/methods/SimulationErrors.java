package io.varve.evm.methods;

import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.rpc.RpcException;

/** The codes that Ethereum's execution APIs give to the errors of {@code eth_simulateV1}. */
final class SimulationErrors {
  static final int EXECUTION_FAILED = -32015;
  static final int BLOCK_GAS_EXCEEDED = -38015;
  static final int NUMBER_NOT_RISING = -38020;
  static final int TIME_NOT_RISING = -38021;
  static final int MOVED_TO_ITSELF = -38022;
  static final int MOVED_TO_ONE_ADDRESS = -38023;

  private SimulationErrors() {}

  /** Returns the error of a request with an invalid transaction. */
  static RpcException of(ExecutionResult.Invalid invalid) {
    int code =
        switch (invalid.reason()) {
          case NONCE_TOO_LOW -> -38010;
          case NONCE_TOO_HIGH -> -38011;
          case FEE_CAP_TOO_LOW -> -38012;
          case INTRINSIC_GAS_TOO_LOW -> -38013;
          case INSUFFICIENT_FUNDS -> -38014;
          case INIT_CODE_TOO_LARGE -> -38025;
          default -> RpcException.REFUSED;
        };
    return new RpcException(code, invalid.message());
  }
}
