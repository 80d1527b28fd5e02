package io.varve.web.input;

import io.varve.web.auth.AuthorizationInterceptor;
import io.varve.web.idempotency.IdempotencyKey;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.stereotype.Component;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Refuses a request with a parameter, header or body that its call does not declare, before the
 * handler runs. A handler therefore cannot ignore a part of a request by oversight. Thread-safe.
 *
 * @see EndpointInputSpec
 */
@Component
public final class UndeclaredInputInterceptor implements HandlerInterceptor, WebMvcConfigurer {
  /**
   * After {@link AuthorizationInterceptor}: a caller who may not make the call learns nothing about
   * it.
   */
  private static final int ORDER = 1;

  private final Map<Method, EndpointInputSpec> inputs = new ConcurrentHashMap<>();

  UndeclaredInputInterceptor() {}

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(this).order(ORDER);
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
      throws IOException {
    if (handler instanceof HandlerMethod method && AuthorizationInterceptor.isApiHandler(method)) {
      inputs.computeIfAbsent(method.getMethod(), EndpointInputSpec::of).check(request);
    }
    return true;
  }

  /**
   * Returns whether a request has no parameter and no header to check, apart from an {@code
   * Idempotency-Key}. A servlet that bypasses Spring MVC must forward all other requests to it.
   */
  public static boolean hasNothingToCheck(HttpServletRequest request) {
    if (request.getQueryString() != null || request.getRequestURI().indexOf(';') >= 0) {
      return false;
    }
    for (String name : Collections.list(request.getHeaderNames())) {
      if (EndpointInputSpec.needsDeclaration(name)
          && !name.equalsIgnoreCase(IdempotencyKey.HEADER)) {
        return false;
      }
    }
    return true;
  }
}
