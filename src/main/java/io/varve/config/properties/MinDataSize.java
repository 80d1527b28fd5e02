package io.varve.config.properties;

import jakarta.validation.Constraint;
import jakarta.validation.ConstraintValidator;
import jakarta.validation.ConstraintValidatorContext;
import jakarta.validation.Payload;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/** Requires a {@link DataSize} to have at least a given size. */
@Target({ElementType.FIELD, ElementType.PARAMETER})
@Retention(RetentionPolicy.RUNTIME)
@Constraint(validatedBy = MinDataSize.Validator.class)
@interface MinDataSize {
  /** The size, for instance {@code 64KB}. */
  String value();

  /** The message if the size is too small. */
  String message() default "must be at least {value}";

  /** Not used. */
  Class<?>[] groups() default {};

  /** Not used. */
  Class<? extends Payload>[] payload() default {};

  /** Compares the size with the minimum. */
  final class Validator implements ConstraintValidator<MinDataSize, DataSize> {
    private DataSize min = DataSize.ofBytes(0);

    @Override
    public void initialize(MinDataSize constraint) {
      min = DataSize.parse(constraint.value());
    }

    @Override
    public boolean isValid(@Nullable DataSize size, ConstraintValidatorContext context) {
      return size == null || size.compareTo(min) >= 0;
    }
  }
}
