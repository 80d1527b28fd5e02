package io.varve.web.tomcat;

import io.varve.web.http.RawRequestPath;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.springframework.http.HttpHeaders;

/**
 * Limits how many threads of the management port serve anything but health. A scrape holds its
 * thread for as long as a meter or the client takes, so scrapes beyond the limit get 503.
 */
final class ManagementBulkheadValve extends ValveBase {
  private final Semaphore permits;

  ManagementBulkheadValve(int threads) {
    super(true);
    this.permits = new Semaphore(threads);
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    // After sendError, the next valves only write the error.
    if (request.getContext() != null
        && RawRequestPath.area(request) == RawRequestPath.Area.HEALTH) {
      if (!request.getCoyoteRequest().isFinished()) {
        // The Actuator would wait for the body, and health needs no token.
        response.sendError(HttpServletResponse.SC_BAD_REQUEST);
      }
      getNext().invoke(request, response);
    } else if (permits.tryAcquire()) {
      try {
        getNext().invoke(request, response);
      } finally {
        permits.release();
      }
    } else {
      response.setHeader(HttpHeaders.RETRY_AFTER, "1");
      response.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
      getNext().invoke(request, response);
    }
  }
}
