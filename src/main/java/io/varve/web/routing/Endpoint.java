package io.varve.web.routing;

import io.varve.model.StoreErrors;
import io.varve.security.access.Action;
import io.varve.web.auth.Requires;
import io.varve.web.input.EndpointInputSpec;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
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
    Requires required = own == null ? method.getBeanType().getAnnotation(Requires.class) : own;
    if (required == null) {
      throw StoreErrors.internal("determine the required rights", null);
    }
    return new Endpoint(required.value(), EndpointInputSpec.of(method.getMethod()));
  }

  /**
   * Checks the caller's right, and then the input, so that a caller who may not make the call
   * learns nothing about it. Throws {@code FORBIDDEN} or {@code MALFORMED_REQUEST}.
   */
  void checkBefore(ApiRequest request) throws IOException {
    Caller caller = request.caller();
    switch (permission) {
      case PER_OPERATION -> {}
      case AUTHENTICATED -> caller.markAuthorized();
      case OPERATE -> caller.require(Action.OPERATE);
      case ADMINISTER -> caller.require(Action.ADMINISTER);
      case OBSERVE -> caller.require(Action.OBSERVE);
    }
    input.check(request);
  }

  /**
   * Throws {@code INTERNAL_ERROR} if a method has returned without authorizing its operations.
   * {@code AuthorizedResponse} has checked that for a response with a body.
   */
  static void checkAfter(ApiRequest request, HttpServletResponse response) {
    if (!response.isCommitted()) {
      request.caller().requireAuthorizationChecked();
    }
  }
}
