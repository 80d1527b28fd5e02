package io.varve.web.openapi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Headers that the answers below 400 of an operation have, beside those of every answer. */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ApiResponseHeaders {
  /** Their names, which are those of headers in {@link CommonHeaders}. */
  String[] value();
}
