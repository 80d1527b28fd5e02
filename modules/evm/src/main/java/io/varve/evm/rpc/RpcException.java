package io.varve.evm.rpc;

import static java.util.Objects.requireNonNull;

import io.varve.evm.ChainException;
import io.varve.evm.model.Word;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The error of one call. The codes come from JSON-RPC 2.0 and from Ethereum, except for one code
 * that Varve defines.
 */
public final class RpcException extends RuntimeException {
  public static final int PARSE_ERROR = -32700;
  public static final int INVALID_REQUEST = -32600;
  public static final int METHOD_NOT_FOUND = -32601;
  public static final int INVALID_PARAMS = -32602;
  public static final int INTERNAL_ERROR = -32603;
  public static final int REFUSED = -32000;
  public static final int NOT_FOUND = -32001;
  public static final int UNAVAILABLE = -32002;
  public static final int UNSUPPORTED = -32004;

  /** The code for a full mempool. Clients retry a request repeatedly if it fails with this code. */
  static final int MEMPOOL_FULL = -32005;

  /** "Client adjustable limit exceeded" in Ethereum's execution APIs. Clients do not retry it. */
  public static final int LIMIT_EXCEEDED = -38026;

  /** The transaction is stored, but its receipt did not come in time (EIP-7966). */
  static final int NO_RECEIPT = 4;

  public static final int UNKNOWN_OUTCOME = -32050;
  public static final int REVERTED = 3;

  private static final long serialVersionUID = 1L;
  private static final Logger log = LoggerFactory.getLogger(RpcException.class);

  private final int code;
  private final transient @Nullable Object data;

  public RpcException(int code, String message) {
    this(code, message, null);
  }

  public RpcException(int code, String message, @Nullable Object data) {
    super(message, null, false, false);
    this.code = code;
    this.data = data;
  }

  /**
   * Translates the failure of a call, and logs it if it is a fault of the service.
   *
   * @param writes whether the call changes the chain; if so, its outcome is unknown after a fault
   */
  static RpcException of(RuntimeException failure, boolean writes) {
    return switch (failure) {
      case RpcException ours -> ours;
      case ChainException refusal ->
          new RpcException(codeOf(refusal), requireNonNull(refusal.getMessage()));
      case StoreException store when store.context().containsKey("outcome") -> unknownOutcome(null);
      case StoreException store when !isFault(store.code()) -> refusal(store);
      default -> {
        log.error(
            "A JSON-RPC call failed with an internal error; its client gets an error", failure);
        yield writes
            ? unknownOutcome(null)
            : new RpcException(
                INTERNAL_ERROR, "Internal error. The log of the service has the cause.");
      }
    };
  }

  /**
   * Returns the error for a write that may or may not be stored, with its hash if that is known.
   */
  static RpcException unknownOutcome(@Nullable Word transaction) {
    return new RpcException(
        UNKNOWN_OUTCOME,
        "The write could not be confirmed: it may or may not be stored. It is safe to send the same"
            + " signed transaction again.",
        new JsonObject().put("outcome", "unknown").putIfPresent("transactionHash", transaction));
  }

  private static int codeOf(ChainException refusal) {
    return switch (refusal.kind()) {
      case REFUSED, MISSING_STATE -> REFUSED;
      case UNKNOWN_BLOCK -> NOT_FOUND;
      case LIMIT -> LIMIT_EXCEEDED;
      case MEMPOOL_FULL -> MEMPOOL_FULL;
      case UNSUPPORTED -> UNSUPPORTED;
    };
  }

  private static boolean isFault(ErrorCode code) {
    return code == ErrorCode.INTERNAL_ERROR
        || code == ErrorCode.STORAGE_CORRUPTED
        || code == ErrorCode.STORAGE_IO;
  }

  private static RpcException refusal(StoreException store) {
    ErrorCode cause = store.code();
    int code =
        switch (cause) {
          case TOO_MANY_REQUESTS, TOO_MANY_TRANSACTIONS -> UNAVAILABLE;
          case TRANSACTION_TOO_LARGE, VALUE_TOO_LARGE -> LIMIT_EXCEEDED;
          default -> cause.retryable() ? UNAVAILABLE : REFUSED;
        };
    return new RpcException(
        code,
        store.detail(),
        new JsonObject().put("code", cause.name()).put("retryable", cause.retryable()));
  }

  int code() {
    return code;
  }

  /** Returns the member "error" of a response. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("code", code)
        .put("message", getMessage())
        .putIfPresent("data", data);
  }
}
