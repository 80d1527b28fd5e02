package io.varve.web.openapi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Documents a field of a JSON body. {@link CommonFields} supplies what a field leaves out, so a
 * field with its usual meaning needs no annotation. Add {@code @Schema} for bounds and defaults.
 */
@Target(ElementType.RECORD_COMPONENT)
@Retention(RetentionPolicy.RUNTIME)
public @interface Doc {
  /** The description. */
  String value();

  /** An example of a field: the text of a string, or else JSON. */
  @Target(ElementType.RECORD_COMPONENT)
  @Retention(RetentionPolicy.RUNTIME)
  @interface Example {
    String value();
  }

  /** Marks a field of a request that is nullable only so that its handler can report it missing. */
  @Target(ElementType.RECORD_COMPONENT)
  @Retention(RetentionPolicy.RUNTIME)
  @interface Required {}
}
