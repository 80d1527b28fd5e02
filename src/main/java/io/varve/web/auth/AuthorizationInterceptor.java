package io.varve.web.auth;

import io.varve.model.StoreErrors;
import io.varve.security.access.Action;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.webmvc.error.ErrorController;
import org.springframework.stereotype.Component;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Enforces {@link Requires}. A method that authorizes per operation must do so before it responds.
 * {@link AuthorizedResponse} checks that, and this class does for responses without a body.
 */
@Component
public final class AuthorizationInterceptor implements HandlerInterceptor, WebMvcConfigurer {
  /** The prefix of the names of all controllers of the API, and of no other handlers. */
  private static final String API = "io.varve.web.";

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(this);
  }

  @Override
  public boolean preHandle(
      HttpServletRequest request, HttpServletResponse response, Object handler) {
    if (handler instanceof HandlerMethod method && isApiHandler(method)) {
      Caller caller = Caller.of(request);
      switch (permissionOf(method)) {
        case PER_OPERATION -> {}
        case AUTHENTICATED -> caller.markAuthorized();
        case OPERATE -> caller.require(Action.OPERATE);
        case ADMINISTER -> caller.require(Action.ADMINISTER);
        case OBSERVE -> caller.require(Action.OBSERVE);
      }
    }
    return true;
  }

  /** Checks a method that has returned. One that has thrown has disclosed nothing. */
  @Override
  public void postHandle(
      HttpServletRequest request,
      HttpServletResponse response,
      Object handler,
      @Nullable ModelAndView view) {
    if (handler instanceof HandlerMethod method
        && isApiHandler(method)
        && !response.isCommitted()) {
      Caller.of(request).requireAuthorizationChecked();
    }
  }

  /**
   * Returns whether a method is a handler of the API. The error controller is not: it is open to
   * all callers.
   */
  public static boolean isApiHandler(HandlerMethod method) {
    return method.getBeanType().getName().startsWith(API)
        && !ErrorController.class.isAssignableFrom(method.getBeanType());
  }

  private static Requires.Permission permissionOf(HandlerMethod method) {
    Requires own = method.getMethodAnnotation(Requires.class);
    Requires required = own == null ? method.getBeanType().getAnnotation(Requires.class) : own;
    if (required == null) {
      throw StoreErrors.internal("determine the required rights", null);
    }
    return required.value();
  }
}
