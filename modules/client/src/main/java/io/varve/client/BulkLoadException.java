package io.varve.client;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a bulk load stops early. What was committed stays. The client does not retry the
 * load. A caller that does must continue after the committed operations, or accept that some of
 * them are done twice.
 */
public final class BulkLoadException extends VarveException {
  private static final long serialVersionUID = 1L;

  private final long committedOperations;
  private final long lastRevision;
  private final boolean isExact;
  private final long line;

  BulkLoadException(
      Problem problem,
      BulkResult committed,
      boolean isExact,
      long line,
      @Nullable Throwable cause) {
    super(problem, isExact ? FailureKind.REFUSED : FailureKind.UNKNOWN, cause);
    this.committedOperations = committed.operations();
    this.lastRevision = committed.revision();
    this.isExact = isExact;
    this.line = line;
  }

  /**
   * The number of committed operations, counted from the first. It is a lower bound if it is not
   * {@link #exact}.
   */
  public long committedOperations() {
    return committedOperations;
  }

  /** The revision of the last known commit; 0 if there was none. */
  public long lastRevision() {
    return lastRevision;
  }

  /** Whether the server has reported all that it committed. If not, there may be more. */
  public boolean exact() {
    return isExact;
  }

  /**
   * The number of the operation that the server rejected, from 1; empty if the load stopped for
   * another reason.
   */
  public OptionalLong line() {
    return line > 0 ? OptionalLong.of(line) : OptionalLong.empty();
  }
}
