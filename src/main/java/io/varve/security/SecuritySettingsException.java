package io.varve.security;

/** Thrown for invalid access settings, such as those that would admit the wrong callers or none. */
public final class SecuritySettingsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String action;

  public SecuritySettingsException(String description, String action) {
    super(description);
    this.action = action;
  }

  /** What to do about it. */
  String action() {
    return action;
  }
}
