package io.varve.web.routing;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.web.input.JsonBodyReader;
import io.varve.web.json.JsonResponder;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import tools.jackson.databind.ObjectReader;

/**
 * Calls an operation, which is a controller method that takes an {@link ApiCall}, under one of its
 * patterns. Thread-safe.
 */
public final class DataRoute {
  private static final String JSON = MediaType.APPLICATION_JSON_VALUE;

  private final String pattern;
  private final RequestMappingInfo mapping;
  private final HandlerMethod handler;
  private final Endpoint endpoint;
  private final Placement placement;
  private final List<Argument> arguments;
  private final JsonResponder responses;
  private final boolean consumesJson;
  private final boolean producesJson;

  private interface Argument {
    @Nullable Object resolve(ApiCall call) throws IOException;
  }

  /** Throws {@code IllegalArgumentException} if the method cannot be a data call. */
  DataRoute(
      String pattern,
      RequestMappingInfo mapping,
      HandlerMethod handler,
      JsonBodyReader bodies,
      JsonResponder responses) {
    this.responses = responses;
    this.pattern = pattern;
    this.mapping = mapping;
    this.handler = handler.createWithResolvedBean();
    this.placement = Placement.of(handler);
    this.endpoint = Endpoint.of(handler);
    this.arguments =
        Stream.of(handler.getMethod().getParameters())
            .map(parameter -> argument(handler, pattern, parameter, bodies))
            .toList();
    this.consumesJson =
        mapping
            .getConsumesCondition()
            .getConsumableMediaTypes()
            .contains(MediaType.APPLICATION_JSON);
    this.producesJson =
        mapping
            .getProducesCondition()
            .getProducibleMediaTypes()
            .contains(MediaType.APPLICATION_JSON);
    handler.getMethod().setAccessible(true);
  }

  public Placement placement() {
    return placement;
  }

  private static Argument argument(
      HandlerMethod handler, String pattern, Parameter parameter, JsonBodyReader bodies) {
    int segment = List.of(pattern.split("/", -1)).indexOf('{' + parameter.getName() + '}');
    if (parameter.getType() == ApiCall.class) {
      return call -> call;
    } else if (parameter.isAnnotationPresent(RequestBody.class)) {
      ObjectReader reader = bodies.readerFor(parameter.getParameterizedType());
      boolean isRequired = parameter.getAnnotation(RequestBody.class).required();
      return call -> bodies.read(call, reader, isRequired);
    } else if (parameter.isAnnotationPresent(PathVariable.class) && segment > 0) {
      return call -> call.pathVariable(segment);
    }
    throw new IllegalArgumentException(
        "The data call %s cannot have the parameter %s. Remove it, or @DataCall."
            .formatted(handler, parameter.getName()));
  }

  /** Whether the request's media types match. Common types are recognized without parsing. */
  boolean matchesMediaTypes(ApiRequest request) {
    boolean isConsumed =
        (consumesJson && JSON.equals(request.getContentType()))
            || mapping.getConsumesCondition().getMatchingCondition(request) != null;
    return isConsumed
        && (acceptsAsUsual(request.getHeader(HttpHeaders.ACCEPT))
            || mapping.getProducesCondition().getMatchingCondition(request) != null);
  }

  private boolean acceptsAsUsual(@Nullable String accept) {
    return accept == null
        || accept.equals(MediaType.ALL_VALUE)
        || (producesJson && accept.equals(JSON));
  }

  private static boolean isWildcard(@Nullable String contentType) {
    return contentType != null && contentType.split(";", -1)[0].contains("*");
  }

  /** Checks the call and runs the operation. Exceptions from both propagate to the caller. */
  public void serve(ApiCall call) throws Exception {
    call.setRoute(pattern);
    endpoint.checkBefore(call);
    // Without a body, any type matches. Spring MVC refuses a wildcard all the same.
    if (consumesJson
        && call.contentLength() <= 0
        && isWildcard(call.header(HttpHeaders.CONTENT_TYPE))) {
      throw StoreErrors.of(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE, "Content-Type must name exactly one type.");
    }
    @Nullable Object[] values = new Object[arguments.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = arguments.get(i).resolve(call);
    }
    try {
      Object result = handler.getMethod().invoke(handler.getBean(), values);
      if (result != null) {
        responses.send(call, result, /* items= */ 0);
      }
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception thrown ? thrown : new ServletException(e.getCause());
    }
    Endpoint.checkAfter(call);
  }
}
