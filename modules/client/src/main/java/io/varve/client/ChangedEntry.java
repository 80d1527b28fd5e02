package io.varve.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The current state of a key that was written or deleted after some revision. */
public record ChangedEntry(VarveKey key, @Nullable VarveValue written, long revision) {
  /** Its value, or nothing if it was deleted. */
  public Optional<VarveValue> value() {
    return Optional.ofNullable(written);
  }

  /** Whether it was deleted. */
  public boolean deleted() {
    return written == null;
  }
}
