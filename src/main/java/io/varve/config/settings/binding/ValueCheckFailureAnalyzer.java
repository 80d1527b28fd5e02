package io.varve.config.settings.binding;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Reports a refusal of {@link ValueCheck} with its remedy. This analyzer runs before Spring Boot's
 * analyzer of binding failures, which would name Java classes and drop the remedy.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ValueCheckFailureAnalyzer extends AbstractFailureAnalyzer<BindException> {
  @Override
  protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BindException cause) {
    FailureAnalyzedException refusal = findCause(cause, FailureAnalyzedException.class);
    return refusal == null ? null : refusal.analysis();
  }
}
