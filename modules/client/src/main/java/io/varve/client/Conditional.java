package io.varve.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a conditional write. A condition that does not hold is an ordinary outcome and not
 * an exception.
 *
 * @param <T> the type of the result of the write
 */
public sealed interface Conditional<T> {
  /** Whether the condition held, and the write was done. */
  default boolean applied() {
    return this instanceof Applied<T>;
  }

  /** The result of the write; empty if the condition did not hold. */
  default Optional<T> toOptional() {
    return this instanceof Applied<T> applied ? Optional.of(applied.result()) : Optional.empty();
  }

  /**
   * The condition held.
   *
   * @param result the result of the write
   */
  record Applied<T>(T result) implements Conditional<T> {}

  /**
   * The condition did not hold, and nothing was written.
   *
   * @param current the tag of the current version; null if there is none
   */
  record Refused<T>(@Nullable String current) implements Conditional<T> {
    /** The tag of the current version, for another attempt; empty if there is none. */
    public Optional<String> currentEtag() {
      return Optional.ofNullable(current);
    }
  }
}
