package io.varve.spring.config;

import java.util.Objects;

/**
 * Thrown when the application cannot use a configuration. The message never contains a stored
 * value.
 */
final class InvalidConfigurationException extends Exception {
  private static final long serialVersionUID = 1L;

  InvalidConfigurationException(String reason) {
    super(reason);
  }

  /** Returns the reason, as one or more sentences. */
  String reason() {
    return Objects.requireNonNull(getMessage());
  }
}
