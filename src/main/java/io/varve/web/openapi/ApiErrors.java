package io.varve.web.openapi;

import io.varve.model.api.ErrorCode;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Documents the errors of an operation, in addition to the errors common to all operations. */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ApiErrors {
  /** The codes of the errors. */
  ErrorCode[] value();

  /** An operation of a transaction that must be open. */
  @ApiErrors({
    ErrorCode.TRANSACTION_BUSY,
    ErrorCode.TRANSACTION_EXPIRED,
    ErrorCode.TRANSACTION_FINISHED
  })
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  @interface InTransaction {}

  /** An operation that reads the state at a revision that the request names. */
  @ApiErrors({ErrorCode.REVISION_IN_FUTURE, ErrorCode.REVISION_PRUNED, ErrorCode.REVISION_LOST})
  @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
  @Retention(RetentionPolicy.RUNTIME)
  @interface AtRevision {}

  /** An operation that runs a list of operations in a transaction. */
  @ApiErrors({
    ErrorCode.NOT_A_NUMBER,
    ErrorCode.NUMBER_OUT_OF_RANGE,
    ErrorCode.JOB_LOST,
    ErrorCode.LOCK_LOST,
    ErrorCode.KEY_TOO_LARGE,
    ErrorCode.VALUE_TOO_LARGE,
    ErrorCode.TRANSACTION_TOO_LARGE
  })
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  @interface OfOperations {}
}
