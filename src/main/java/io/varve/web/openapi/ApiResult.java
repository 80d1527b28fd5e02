package io.varve.web.openapi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Documents the response of an operation that succeeds in only one way. */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ApiResult {
  /** The description. */
  String value();

  /** The type of the JSON body, for a handler that writes the body instead of returning it. */
  Class<?> body() default void.class;

  /** Whether the handler sets the status 201 and {@code Location}. */
  boolean created() default false;
}
