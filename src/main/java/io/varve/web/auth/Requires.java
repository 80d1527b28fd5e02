package io.varve.web.auth;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the right that a method of the API requires. A method cannot be called if neither it nor
 * its class has this annotation.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Requires {
  /** The required right. */
  Permission value();

  /** The permissions that a call can require. */
  enum Permission {
    /** The method authorizes each operation on keys, or uses only the caller's own resources. */
    PER_OPERATION,
    /** The right to run the maintenance of the service. */
    OPERATE,
    /** The right to administer the service. */
    ADMINISTER,
    /** The right to observe the service. */
    OBSERVE,
    /** An authenticated caller, with any rights. */
    AUTHENTICATED
  }
}
