package io.varve.web.data;

import io.varve.web.input.BodySizeLimit;
import io.varve.web.input.UndeclaredInputInterceptor;
import io.varve.web.json.BudgetedJsonReader;
import io.varve.web.json.JsonErrorTranslator;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.problem.ProblemAdvice;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import org.springframework.web.HttpRequestHandler;
import org.springframework.web.servlet.HandlerMapping;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/** A fast path that passes common transactions to {@link TxnController}, bypassing Spring MVC. */
@Component(TxnFastPathHandler.NAME)
final class TxnFastPathHandler implements HttpRequestHandler {
  /*
   * A transaction of a few keys is done sooner than Spring MVC has found its method, compared media
   * types and chosen converters. So what nearly all clients send, JSON of a known length by POST
   * that accepts a JSON response, is handled here. Whatever needs a decision, for instance
   * another method or a content type with parameters, goes the usual way and is judged by the
   * annotations of the controller alone. Both ways call the same method and end in the same errors.
   */

  /** The name of the bean, and of the servlet, which looks for a bean of its own name. */
  static final String NAME = "txnHandler";

  static final String PATH = "/v1/txn";

  private static final String DISPATCHER = "dispatcherServlet";
  private static final String JSON = MediaType.APPLICATION_JSON_VALUE;

  private final TxnController controller;
  private final ProblemAdvice problems;
  private final BodySizeLimit limit;
  private final WorkPools pools;
  private final ObjectReader reader;

  TxnFastPathHandler(
      TxnController controller,
      ProblemAdvice problems,
      WebLimits limits,
      WorkPools pools,
      JsonMapper json) {
    this.controller = controller;
    this.problems = problems;
    this.limit = BodySizeLimit.ofJson(limits);
    this.pools = pools;
    this.reader = json.readerFor(TxnRequest.class);
  }

  @Override
  public void handleRequest(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    if (!isFastPath(request)) {
      request.getServletContext().getNamedDispatcher(DISPATCHER).forward(request, response);
      return;
    }
    request.setAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, PATH);
    try {
      controller.runTransaction(request, response, read(request));
    } catch (Exception e) {
      problems.handle(e, request, response);
    }
  }

  private static boolean isFastPath(HttpServletRequest request) {
    String accept = request.getHeader(HttpHeaders.ACCEPT);
    return request.getMethod().equals("POST")
        && JSON.equals(request.getContentType())
        && request.getContentLengthLong() > 0
        && UndeclaredInputInterceptor.hasNothingToCheck(request)
        && (accept == null || accept.equals(MediaType.ALL_VALUE) || accept.equals(JSON));
  }

  private TxnRequest read(HttpServletRequest request) throws IOException {
    BodySizeLimit.OpenedBody body = limit.open(request, request.getInputStream());
    ByteBudget.Share share = ByteBudget.of(request);
    return pools.<TxnRequest, IOException>workIf(
        body.isBuffered(), () -> parse(body.stream(), share));
  }

  private TxnRequest parse(InputStream json, ByteBudget.Share share) throws IOException {
    TxnRequest body;
    try {
      body = (TxnRequest) BudgetedJsonReader.parse(reader, json, null, share, limit.bytes());
    } catch (JacksonException e) {
      throw JsonErrorTranslator.of(e);
    }
    if (body == null) {
      throw JsonErrorTranslator.of(null);
    }
    return body;
  }
}
