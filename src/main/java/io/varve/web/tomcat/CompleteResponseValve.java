package io.varve.web.tomcat;

import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Completes a response whose handler has returned normally although the body of the request failed,
 * for instance in a bulk load whose client fell silent. Otherwise the server would notice the
 * failure and close the connection before the last chunk, as if the response had broken off.
 */
public final class CompleteResponseValve extends ValveBase {
  private static final String COMPLETED = CompleteResponseValve.class.getName();

  CompleteResponseValve() {
    super(true);
  }

  /** A filter that tells this valve when the rest of {@code chain} has returned normally. */
  public static void markCompletion(
      ApiRequest request, HttpServletResponse response, ApiFilter.Chain chain) throws Exception {
    chain.proceed(response);
    request.setAttribute(COMPLETED, true);
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    getNext().invoke(request, response);
    if (request.getAttribute(COMPLETED) != null
        && response.isCommitted()
        && request.getCoyoteRequest().isExceptionPresent()) {
      response.finishResponse();
    }
  }
}
