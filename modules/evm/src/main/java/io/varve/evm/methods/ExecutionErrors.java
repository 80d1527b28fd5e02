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
  /** The prefix of Solidity's {@code Error(string)}: its selector and the offset of the string. */
  private static final byte[] ERROR = HexFormat.of().parseHex("08c379a0" + "00".repeat(31) + "20");

  /**
   * The prefix of Solidity's {@code Panic(uint256)} with a one-byte code. All panic codes fit in
   * one byte.
   */
  private static final byte[] PANIC = HexFormat.of().parseHex("4e487b71" + "00".repeat(31));

  private static final int TEXT_OFFSET = ERROR.length + 32;

  /**
   * The maximum size of a revert reason in the error's message. A longer reason appears only in the
   * error's data.
   */
  private static final Word MAX_REASON_BYTES = Word.of(1024);

  private ExecutionErrors() {}

  /** Throws unless the transaction was valid. A valid transaction may still have failed. */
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

  /**
   * Returns the gas limit that a transaction needs. Throws if the transaction fails with every
   * limit.
   */
  static long estimateGas(HistoricalState state, TransactionRequest request) {
    var estimate = state.estimateGas(request.toSimulate(state), request.from());
    requireSuccess(estimate.execution());
    return estimate.gas();
  }

  /**
   * Returns the text of an {@code Error(string)}, the code of a panic, or null for other output.
   */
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
