package io.varve.client;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A version of a key.
 *
 * @param revision the revision that wrote it
 * @param written its value; null if it deleted the key
 * @param time when it was committed
 * @param author the principal that committed it, such as {@code token:deploy}, or null
 * @param message the {@linkplain VarveClient#withMessage message} of its commit, or null
 */
public record VarveVersion(
    long revision,
    @Nullable VarveValue written,
    Instant time,
    @Nullable String author,
    @Nullable String message) {
  /** The value; empty if this version deleted the key. */
  public Optional<VarveValue> value() {
    return Optional.ofNullable(written);
  }

  /** Whether this version deleted the key. */
  public boolean deleted() {
    return written == null;
  }
}
