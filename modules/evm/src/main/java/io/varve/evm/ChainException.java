package io.varve.evm;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/**
 * Reports that a chain has refused a request without changing anything. The message is meant for
 * the client.
 */
public final class ChainException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The reasons for a refusal. */
  public enum Kind {
    /** The transaction or the request is invalid. */
    REFUSED,
    /** The block does not exist. */
    UNKNOWN_BLOCK,
    /** The block exists, but its state was pruned. */
    MISSING_STATE,
    /** The request exceeds a limit on time or size. */
    LIMIT,
    /** The mempool has no room now, but may have later. */
    MEMPOOL_FULL,
    /** The settings of the chain do not allow the request. */
    UNSUPPORTED;

    @FormatMethod
    ChainException because(String format, Object... values) {
      return new ChainException(this, String.format(Locale.ROOT, format, values));
    }
  }

  private final Kind kind;

  public ChainException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
