package io.varve.spring.config.refresh;

import io.varve.client.VarveException;
import java.util.Objects;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.config.ConfigDataNotFoundException;
import org.springframework.boot.context.config.InactiveConfigDataAccessException;
import org.springframework.boot.context.config.InvalidConfigDataPropertyException;
import org.springframework.core.NestedExceptionUtils;

/**
 * Thrown when the application cannot use a configuration. The message never contains a stored
 * value.
 */
public final class InvalidConfigurationException extends Exception {
  private static final long serialVersionUID = 1L;

  public InvalidConfigurationException(String reason) {
    super(reason);
  }

  /** Returns the reason, as one or more sentences. */
  public String reason() {
    return Objects.requireNonNull(getMessage());
  }

  /**
   * Describes why Spring Boot could not load a configuration. Throws the {@link VarveException} if
   * the cause is not the configuration.
   */
  public static InvalidConfigurationException ofLoading(RuntimeException failure) {
    if (failure.getCause() instanceof VarveException unreadable) {
      throw unreadable;
    } else if (failure.getCause() instanceof InvalidConfigurationException invalid) {
      return invalid;
    } else if (failure instanceof InvalidConfigDataPropertyException invalid) {
      return misplaced(invalid.getProperty().getName().toString());
    } else if (failure instanceof InactiveConfigDataAccessException inactive) {
      return misplaced(inactive.getPropertyName());
    } else if (failure instanceof ConfigDataNotFoundException) {
      return new InvalidConfigurationException(
          "An import that is not optional is missing, or has no keys.");
    }
    return of("Loading the configuration", failure);
  }

  private static InvalidConfigurationException misplaced(String property) {
    return new InvalidConfigurationException(
        "Spring Boot does not allow " + property + " in that document.");
  }

  /** Describes a failure of {@code subject} by its class, because its message may quote a value. */
  public static InvalidConfigurationException of(String subject, Throwable failure) {
    LogFactory.getLog(Environments.LOGGER).debug(subject + " has failed.", failure);
    return new InvalidConfigurationException(
        subject
            + " has failed with "
            + NestedExceptionUtils.getMostSpecificCause(failure).getClass().getSimpleName()
            + ".");
  }
}
