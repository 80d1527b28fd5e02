package io.varve.web.openapi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Documents the headers of an operation's successful responses, beside those of every response. */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ApiResponseHeaders {
  /** Their names, which are those of headers in {@link CommonHeaders}. */
  String[] value();
}
