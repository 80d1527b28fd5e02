package io.varve.client.bulk;

import io.varve.client.FailureKind;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.internal.Internal;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a bulk load stops before all its operations are committed. The operations that were
 * already committed are not rolled back.
 *
 * <p>The client does not retry a bulk load. To retry the load yourself, skip the first {@link
 * #committedOperations} operations, or accept that some operations are applied twice.
 */
public final class BulkLoadException extends VarveException {
  private static final long serialVersionUID = 1L;

  private final long committedOperations;
  private final long lastRevision;
  private final boolean isExact;
  private final long line;

  /**
   * Is not part of the API.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag")
  public BulkLoadException(
      VarveProblem problem,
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
   * Returns the number of operations that were committed, counted from the start of the load. If
   * {@link #exact} is false, more operations than this may have been committed.
   */
  public long committedOperations() {
    return committedOperations;
  }

  /**
   * Returns the revision of the last commit that the server reported, or 0 if the server reported
   * no commit.
   */
  public long lastRevision() {
    return lastRevision;
  }

  /**
   * Returns whether {@link #committedOperations} is exact. If this method returns false, the server
   * may have committed further operations without being able to report them.
   */
  public boolean exact() {
    return isExact;
  }

  /**
   * Returns the position in the load, starting at 1, of the operation that the server rejected. The
   * result is empty if the load stopped for another reason.
   */
  public OptionalLong line() {
    return line > 0 ? OptionalLong.of(line) : OptionalLong.empty();
  }
}
