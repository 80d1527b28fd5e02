package io.varve.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Stops the start of an application. Its message states the fact and the remedy, and Spring Boot
 * prints that in place of a stack trace.
 */
public final class VarveStartupException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message needs no stack trace to be understood. */
  public VarveStartupException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  static final class Analyzer extends AbstractFailureAnalyzer<VarveStartupException> {
    @Override
    protected FailureAnalysis analyze(Throwable failure, VarveStartupException cause) {
      return new FailureAnalysis(cause.getMessage(), null, cause);
    }
  }
}
