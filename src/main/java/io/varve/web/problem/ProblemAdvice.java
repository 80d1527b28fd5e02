package io.varve.web.problem;

import static java.util.stream.Collectors.joining;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.web.http.HttpStatuses;
import io.varve.web.json.JsonErrorTranslator;
import io.varve.web.request.RestCall;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.apache.catalina.connector.ClientAbortException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.util.InvalidMimeTypeException;
import org.springframework.web.ErrorResponse;
import org.springframework.web.HttpMediaTypeException;
import org.springframework.web.HttpMediaTypeNotAcceptableException;
import org.springframework.web.HttpMediaTypeNotSupportedException;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.async.AsyncRequestNotUsableException;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.servlet.HandlerMapping;

/** Turns the exceptions of controllers and of the framework into problems. */
@RestControllerAdvice
@Order(Ordered.HIGHEST_PRECEDENCE)
public record ProblemAdvice(ProblemWriter problems) {
  private static final int BAD_REQUEST = 400;

  /** The package of the classes that run the operations of the Actuator. */
  private static final String ACTUATOR = "org.springframework.boot.webmvc.actuate.";

  @ExceptionHandler(Exception.class)
  public void handle(Exception e, HttpServletRequest request, HttpServletResponse response)
      throws Exception {
    if (e instanceof ClientAbortException || e instanceof AsyncRequestNotUsableException) {
      return; // the client is gone
    }
    if (response.isCommitted()) {
      if (response.getStatus() >= BAD_REQUEST && isConnectionFailure(e)) {
        return; // the server itself refuses a body that it cannot read, and closes the connection
      }
      // The server then closes the connection, so that no part of the response passes for the
      // whole.
      throw e;
    }
    if (e instanceof ErrorResponse framework) {
      // For instance Allow and Accept.
      framework
          .getHeaders()
          .forEach((name, values) -> values.forEach(value -> response.addHeader(name, value)));
    }
    problems.write(RestCall.of(request, response), translate(e, request));
  }

  /** Whether the connection to the client has failed. The store throws other exception types. */
  private static boolean isConnectionFailure(Exception e) {
    Throwable cause = e;
    while (cause != null && !(cause instanceof IOException) && !(cause instanceof StoreException)) {
      cause = cause.getCause();
    }
    return cause instanceof IOException;
  }

  private static StoreException translate(Exception e, HttpServletRequest request) {
    return switch (e) {
      case StoreException ours -> ours;
      case HttpMessageNotReadableException unreadable ->
          JsonErrorTranslator.of(unreadable.getCause());
      case HttpRequestMethodNotSupportedException other ->
          StoreErrors.of(
              ErrorCode.METHOD_NOT_ALLOWED,
              "This resource does not support the method " + other.getMethod() + ".");
      case HttpMediaTypeNotSupportedException other ->
          StoreErrors.of(
              ErrorCode.UNSUPPORTED_MEDIA_TYPE,
              "The body must be " + supportedTypes(other) + "; set Content-Type to it.");
      case HttpMediaTypeNotAcceptableException other ->
          StoreErrors.of(
              ErrorCode.NOT_ACCEPTABLE,
              "The response is " + supportedTypes(other) + ", which Accept does not allow.");
      case MethodArgumentTypeMismatchException mismatch ->
          StoreErrors.malformed(mismatch.getName(), "This has the wrong type.");
      case InvalidMimeTypeException _ -> malformedAccept();
      case NullPointerException _ when isActuatorRequest(request) && acceptsNoType(request) ->
          malformedAccept();
      case IllegalArgumentException _ when isWildcardType(request.getContentType()) ->
          StoreErrors.of(
              ErrorCode.UNSUPPORTED_MEDIA_TYPE, "Content-Type must name exactly one type.");
      case IllegalArgumentException _ when isActuatorRequest(request) ->
          StoreErrors.malformed(
              "request",
              "The Actuator refuses these values. The logger ROOT, for instance, must have a"
                  + " level.");
      case ErrorResponse other -> HttpStatuses.errorOf(other.getStatusCode().value(), e);
      case IOException _ ->
          StoreErrors.malformed("body", "The connection ended before the request was complete.");
      case ServletException _ when e.getCause() instanceof StoreException ours -> ours;
      default -> StoreErrors.internal("handle the request", e);
    };
  }

  /**
   * Whether a request is for the Actuator, whose operations check their arguments as they use them.
   */
  private static boolean isActuatorRequest(HttpServletRequest request) {
    return request.getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE)
            instanceof HandlerMethod method
        && method.getBeanType().getName().startsWith(ACTUATOR);
  }

  private static StoreException malformedAccept() {
    return StoreErrors.malformed(HttpHeaders.ACCEPT, "This header must be a list of media types.");
  }

  /**
   * Whether {@code Accept} is an empty list, for which the Actuator of Spring Boot 4.2 selects no
   * format.
   */
  private static boolean acceptsNoType(HttpServletRequest request) {
    String accept = request.getHeader(HttpHeaders.ACCEPT);
    return accept != null && accept.replace(",", "").isBlank();
  }

  /** The media types that the resource accepts or produces. */
  private static String supportedTypes(HttpMediaTypeException refused) {
    List<MediaType> types = refused.getSupportedMediaTypes();
    return types.isEmpty()
        ? MediaType.APPLICATION_JSON_VALUE
        : types.stream().map(MediaType::toString).distinct().sorted().collect(joining(" or "));
  }

  /** Whether a content type has a wildcard, which parses but later makes the framework fail. */
  private static boolean isWildcardType(@Nullable String contentType) {
    try {
      return contentType != null && !MediaType.parseMediaType(contentType).isConcrete();
    } catch (InvalidMediaTypeException _) {
      return false;
    }
  }
}
