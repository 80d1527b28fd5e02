package io.varve.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Thrown when an application cannot start because of a problem with Varve or its settings. The
 * message describes the problem and how to fix it. Spring Boot prints the message instead of a
 * stack trace.
 */
public final class VarveStartupException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message must be understandable without a stack trace. */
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
