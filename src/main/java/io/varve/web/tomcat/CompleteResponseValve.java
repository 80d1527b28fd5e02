package io.varve.web.tomcat;

import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Ends an answer whose handler has returned normally although the body of the request failed, for
 * instance that of a bulk load whose client fell silent. Otherwise the server would notice the
 * failure and close the connection before the last chunk, as if the answer had broken off.
 */
public final class CompleteResponseValve extends ValveBase {
  private static final String NOTE = CompleteResponseValve.class.getName();

  public CompleteResponseValve() {
    super(true);
  }

  /** Notes that a handler has written all of the answer to {@code request}. */
  public static void note(ServletRequest request) {
    request.setAttribute(NOTE, true);
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    getNext().invoke(request, response);
    if (request.getAttribute(NOTE) != null
        && response.isCommitted()
        && request.getCoyoteRequest().isExceptionPresent()) {
      response.finishResponse();
    }
  }
}
