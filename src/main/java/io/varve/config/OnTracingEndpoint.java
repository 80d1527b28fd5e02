package io.varve.config;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Enables tracing only if an endpoint for traces is set. The class is a condition for Varve's
 * configuration, and a filter for Spring Boot's auto-configuration, which would otherwise always
 * start the OpenTelemetry SDK. The export of logs is always off.
 */
final class OnTracingEndpoint
    implements Condition, AutoConfigurationImportFilter, EnvironmentAware, PriorityOrdered {
  static final String ENDPOINT = "management.opentelemetry.tracing.export.otlp.endpoint";

  /** Matches a URL without credentials and query, because the exporter logs the URL. */
  private static final Pattern URL = Pattern.compile("https?://[^/?#@]+/[^?#]+");

  private static final String TRACING = "org.springframework.boot.micrometer.tracing.";
  private static final String SDK = "org.springframework.boot.opentelemetry.";
  private static final String LOG_EXPORT = SDK + "autoconfigure.logging.";

  private boolean hasEndpoint;

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return hasEndpoint(context.getEnvironment());
  }

  @Override
  public void setEnvironment(Environment environment) {
    hasEndpoint = hasEndpoint(environment);
  }

  @Override
  public boolean[] match(@Nullable String[] classNames, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[classNames.length];
    for (int i = 0; i < matches.length; i++) {
      String name = String.valueOf(classNames[i]);
      boolean isTracing = name.startsWith(TRACING) || name.startsWith(SDK);
      matches[i] = !isTracing || (hasEndpoint && !name.startsWith(LOG_EXPORT));
    }
    return matches;
  }

  /** Runs before Spring Boot's {@code OnClassCondition}, which would load classes of the SDK. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  private static boolean hasEndpoint(Environment environment) {
    String endpoint = environment.getProperty(ENDPOINT, "");
    if (!endpoint.isBlank() && !URL.matcher(endpoint).matches()) {
      throw new FailureAnalyzedException(
          ENDPOINT + " must be a URL with a path, such as http://collector:4318/v1/traces.",
          "Correct the URL. Put credentials into"
              + " management.opentelemetry.tracing.export.otlp.headers.");
    }
    return !endpoint.isBlank();
  }
}
