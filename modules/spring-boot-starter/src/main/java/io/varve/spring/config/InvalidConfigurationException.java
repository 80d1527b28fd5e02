package io.varve.spring.config;

import java.util.Objects;

/** A configuration that the application cannot use. The message has no stored value. */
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
