package io.varve.evm.methods;

import io.varve.evm.HistoricalState;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.RpcException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Turns failed executions into the errors that clients decode. */
final class ExecutionErrors {
  /** How Solidity's {@code Error(string)} begins: its selector, and the offset of the string. */
  private static final byte[] ERROR = HexFormat.of().parseHex("08c379a0" + "00".repeat(31) + "20");

  /** How Solidity's {@code Panic(uint256)} begins if its code has one byte, as all do. */
  private static final byte[] PANIC = HexFormat.of().parseHex("4e487b71" + "00".repeat(31));

  private static final int TEXT_OFFSET = ERROR.length + 32;

  /** A longer reason is only in the data of the error. */
  private static final Word MAX_REASON_BYTES = Word.of(1024);

  private ExecutionErrors() {}

  /** Throws unless the transaction was valid. It may have failed. */
  static ExecutionResult.Done requireValid(ExecutionResult execution) {
    return switch (execution) {
      case ExecutionResult.Done done -> done;
      case ExecutionResult.Invalid invalid ->
          throw new RpcException(RpcException.REFUSED, invalid.message());
    };
  }

  /** Throws unless the transaction succeeded, and returns its output. */
  static Data requireSuccess(ExecutionResult execution) {
    ExecutionResult.Done done = requireValid(execution);
    return switch (done.status()) {
      case SUCCESS -> done.output();
      case REVERT -> throw reverted(done.output());
      default -> throw new RpcException(RpcException.REFUSED, done.status().description());
    };
  }

  /** Returns the error of a revert with this output. */
  static RpcException reverted(Data output) {
    String reason = revertReason(output);
    return new RpcException(
        RpcException.REVERTED,
        "execution reverted" + (reason == null ? "" : ": " + reason),
        output);
  }

  /** Returns the gas limit that a transaction needs. Throws if it fails with every limit. */
  static long estimateGas(HistoricalState state, TransactionRequest request) {
    var estimate = state.estimateGas(request.toSimulate(state), request.from());
    requireSuccess(estimate.execution());
    return estimate.gas();
  }

  /** Returns the text of an {@code Error(string)} or the code of a panic; else null. */
  static @Nullable String revertReason(Data output) {
    byte[] bytes = output.array();
    if (bytes.length == PANIC.length + 1 && Arrays.mismatch(bytes, PANIC) == PANIC.length) {
      return "panic code 0x" + HexFormat.of().toHexDigits(bytes[PANIC.length]);
    }
    if (bytes.length < TEXT_OFFSET || Arrays.mismatch(bytes, ERROR) != ERROR.length) {
      return null;
    }
    Word length = Word.of(Arrays.copyOfRange(bytes, ERROR.length, TEXT_OFFSET));
    return length.isZero()
            || length.compareTo(MAX_REASON_BYTES) > 0
            || length.u0() > bytes.length - TEXT_OFFSET
        ? null
        : new String(bytes, TEXT_OFFSET, (int) length.u0(), StandardCharsets.UTF_8);
  }
}
