package io.varve.web.evm;

import io.varve.web.http.RawRequestPath;
import io.varve.web.input.UndeclaredInputInterceptor;
import io.varve.web.problem.ProblemAdvice;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.web.HttpRequestHandler;
import org.springframework.web.servlet.HandlerMapping;

/**
 * A fast path that passes common requests to {@link EvmController}, bypassing Spring MVC. Any
 * request that needs a decision, such as one with another method or media type, takes the usual
 * way.
 */
final class EvmFastPathHandler implements HttpRequestHandler {
  /** The name of the bean, and of the servlet, which looks for a bean of its own name. */
  static final String NAME = "evmHandler";

  private static final String JSON = MediaType.APPLICATION_JSON_VALUE;

  private final String chain;
  private final EvmController controller;
  private final ProblemAdvice problems;

  EvmFastPathHandler(String chain, EvmController controller, ProblemAdvice problems) {
    this.chain = chain;
    this.controller = controller;
    this.problems = problems;
  }

  @Override
  public void handleRequest(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    if (!isFastPath(request)) {
      request
          .getServletContext()
          .getNamedDispatcher("dispatcherServlet")
          .forward(request, response);
      return;
    }
    request.setAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, EvmController.PATTERN);
    try {
      controller.call(request, response, chain);
    } catch (IOException | RuntimeException e) {
      problems.handle(e, request, response);
    }
  }

  private static boolean isFastPath(HttpServletRequest request) {
    String accept = request.getHeader(HttpHeaders.ACCEPT);
    return request.getMethod().equals("POST")
        && RawRequestPath.of(request)
            .equals(request.getServletPath()) // the spelling that the filters saw
        && JSON.equals(request.getContentType())
        && UndeclaredInputInterceptor.hasNothingToCheck(request)
        && request.getHeader("Idempotency-Key") == null
        && (accept == null || accept.equals(MediaType.ALL_VALUE) || accept.equals(JSON));
  }
}
