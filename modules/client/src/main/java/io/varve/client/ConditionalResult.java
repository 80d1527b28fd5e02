package io.varve.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a conditional write, which is either {@link Applied} or {@link Refused}. If the
 * condition is not met, the client returns {@code Refused} and does not throw an exception.
 *
 * @param <T> the type of the result of the write
 */
public sealed interface ConditionalResult<T> {
  /** Returns true if the condition was met and the write was applied. */
  default boolean applied() {
    return this instanceof Applied<T>;
  }

  /** Returns the result of the write, or an empty result if the condition was not met. */
  default Optional<T> toOptional() {
    return this instanceof Applied<T> applied ? Optional.of(applied.result()) : Optional.empty();
  }

  /**
   * The condition was met, and the write was applied.
   *
   * @param result the result of the write
   */
  record Applied<T>(T result) implements ConditionalResult<T> {}

  /**
   * The condition was not met, and nothing was written.
   *
   * @param current the entity tag (ETag) of the key's current version, or null if there is no
   *     current version
   */
  record Refused<T>(@Nullable String current) implements ConditionalResult<T> {
    /**
     * Returns the entity tag (ETag) of the key's current version, which you can use in another
     * attempt. The result is empty if there is no current version.
     */
    public Optional<String> currentEtag() {
      return Optional.ofNullable(current);
    }
  }
}
