package io.varve.security;

/** Thrown for invalid access settings, such as settings that would admit the wrong callers. */
public final class SecuritySettingsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String action;

  public SecuritySettingsException(String description, String action) {
    super(description);
    this.action = action;
  }

  /** Returns the remedy for the operator. */
  String action() {
    return action;
  }
}
