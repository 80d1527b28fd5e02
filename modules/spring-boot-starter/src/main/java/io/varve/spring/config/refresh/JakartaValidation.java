package io.varve.spring.config.refresh;

import jakarta.validation.ConstraintViolation;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.validation.ObjectError;
import org.springframework.validation.Validator;
import org.springframework.validation.beanvalidation.OptionalValidatorFactoryBean;

/** The use of Jakarta Validation, which an application need not have. */
final class JakartaValidation {
  /** A shorter value can be part of any message by chance, as 0 is of "must be greater than 0". */
  private static final int MIN_TELLING_LENGTH = 4;

  private JakartaValidation() {}

  static boolean isPresent() {
    return ClassUtils.isPresent(
        "jakarta.validation.Validator", JakartaValidation.class.getClassLoader());
  }

  static Validator newValidator() {
    var validator = new OptionalValidatorFactoryBean();
    validator.afterPropertiesSet();
    return validator;
  }

  /**
   * Returns the message of a constraint's annotation. Returns null for a message that code has
   * built, or that quotes the value.
   */
  static @Nullable String fixedMessage(ObjectError error) {
    if (!isPresent() || !error.contains(ConstraintViolation.class)) {
      return null;
    }
    ConstraintViolation<?> violation = error.unwrap(ConstraintViolation.class);
    String template = violation.getMessageTemplate();
    String value = Objects.toString(violation.getInvalidValue(), "");
    boolean isFixed =
        template.equals(violation.getConstraintDescriptor().getMessageTemplate())
            && !template.contains("validatedValue")
            && (value.length() < MIN_TELLING_LENGTH || !violation.getMessage().contains(value));
    return isFixed ? violation.getMessage() : null;
  }
}
