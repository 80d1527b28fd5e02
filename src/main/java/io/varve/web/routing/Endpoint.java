package io.varve.web.routing;

import io.varve.model.StoreErrors;
import io.varve.security.access.Action;
import io.varve.web.auth.Requires;
import io.varve.web.input.EndpointInputSpec;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import java.io.IOException;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.web.method.HandlerMethod;

/**
 * The checks around a controller method of the API, as its annotations declare them.
 *
 * @param permission the right that a caller needs
 * @param input the parameters, headers and body that the method takes
 */
record Endpoint(Requires.Permission permission, EndpointInputSpec input) {
  /** Throws {@code INTERNAL_ERROR} if neither the method nor its class has {@link Requires}. */
  static Endpoint of(HandlerMethod method) {
    Requires own = method.getMethodAnnotation(Requires.class);
    Requires required =
        own == null ? AnnotationUtils.findAnnotation(method.getBeanType(), Requires.class) : own;
    if (required == null) {
      throw StoreErrors.internal("determine the required rights", null);
    }
    return new Endpoint(required.value(), EndpointInputSpec.of(method.getMethod()));
  }

  /**
   * Checks the caller's right, and then the input, so that a caller who may not make the call
   * learns nothing about it. Throws {@code FORBIDDEN} or {@code MALFORMED_REQUEST}.
   */
  void checkBefore(ApiCall call) throws IOException {
    Caller caller = call.caller();
    switch (permission) {
      case PER_OPERATION -> {}
      case AUTHENTICATED -> caller.markAuthorized();
      case OPERATE -> caller.require(Action.OPERATE);
      case ADMINISTER -> caller.require(Action.ADMINISTER);
      case OBSERVE -> caller.require(Action.OBSERVE);
    }
    input.check(call);
  }

  /**
   * Throws {@code INTERNAL_ERROR} if a method has returned without authorizing its operations.
   * {@link ApiCall#respond} has checked that for a response with a body.
   */
  static void checkAfter(ApiCall call) {
    if (!call.isCommitted()) {
      call.caller().requireAuthorizationChecked();
    }
  }
}
