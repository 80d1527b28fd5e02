package io.varve.security;

import org.springframework.boot.diagnostics.FailureAnalyzedException;

/** Thrown for invalid access settings, such as settings that would admit the wrong callers. */
public final class SecuritySettingsException extends FailureAnalyzedException {
  private static final long serialVersionUID = 1L;

  public SecuritySettingsException(String description, String action) {
    super(description, action);
  }
}
