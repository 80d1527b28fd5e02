package io.varve.security;

import java.util.Objects;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains why the service does not start with these access settings, and what to do. */
final class SecuritySettingsFailureAnalyzer
    extends AbstractFailureAnalyzer<SecuritySettingsException> {
  @Override
  protected FailureAnalysis analyze(Throwable rootFailure, SecuritySettingsException cause) {
    return new FailureAnalysis(
        Objects.requireNonNull(cause.getMessage()), cause.action(), rootFailure);
  }
}
