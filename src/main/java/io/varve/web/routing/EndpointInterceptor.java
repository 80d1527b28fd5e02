package io.varve.web.routing;

import io.varve.model.StoreErrors;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.DataCall;
import io.varve.web.request.RestCall;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.webmvc.error.ErrorController;
import org.springframework.core.MethodParameter;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Runs the checks of an {@link Endpoint} around the calls of Spring MVC. Thread-safe. */
@Component
final class EndpointInterceptor
    implements HandlerInterceptor, HandlerMethodArgumentResolver, WebMvcConfigurer {
  /** The prefix of the names of all controllers of the API, and of no other handlers. */
  private static final String API = "io.varve.web.";

  private final Map<Method, Endpoint> endpoints = new ConcurrentHashMap<>();

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(this);
  }

  /** Lets a method that Spring MVC calls take the {@link ApiCall}. */
  @Override
  public void addArgumentResolvers(List<HandlerMethodArgumentResolver> resolvers) {
    resolvers.add(this);
  }

  @Override
  public boolean supportsParameter(MethodParameter parameter) {
    return parameter.getParameterType() == ApiCall.class;
  }

  @Override
  public Object resolveArgument(
      MethodParameter parameter,
      @Nullable ModelAndViewContainer view,
      NativeWebRequest request,
      @Nullable WebDataBinderFactory binders) {
    if (view != null) {
      view.setRequestHandled(true); // as for a parameter with the response
    }
    return ApiRequest.of((HttpServletRequest) request.getNativeRequest()).call();
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
      throws IOException {
    if (handler instanceof HandlerMethod method && isApiHandler(method)) {
      if (method.hasMethodAnnotation(DataCall.class)) {
        throw StoreErrors.internal("route a data call", null); // the router has missed it
      }
      endpoints
          .computeIfAbsent(method.getMethod(), _ -> Endpoint.of(method))
          .checkBefore(RestCall.of(request, response));
    }
    return true;
  }

  /** Checks a method that has returned. A method that has thrown has disclosed nothing. */
  @Override
  public void postHandle(
      HttpServletRequest request,
      HttpServletResponse response,
      Object handler,
      @Nullable ModelAndView view) {
    if (handler instanceof HandlerMethod method && isApiHandler(method)) {
      Endpoint.checkAfter(RestCall.of(request, response));
    }
  }

  /** Whether a handler belongs to the API. The error controller does not, and is open to all. */
  private static boolean isApiHandler(HandlerMethod method) {
    return method.getBeanType().getName().startsWith(API)
        && !ErrorController.class.isAssignableFrom(method.getBeanType());
  }
}
