package io.varve.web.openapi;

import io.varve.model.api.ErrorCode;
import java.util.Map;

/** Provides the OpenAPI document with the status, an example and the schema of each problem. */
public interface ProblemCatalog {
  /** The HTTP status of an error. */
  int status(ErrorCode code);

  /** The body of such an error, as a client could see it. */
  Map<String, Object> example(ErrorCode code);

  /** The type whose schema the body of every problem has. */
  Class<?> schema();
}
