package io.varve.web.filter;

import io.varve.model.StoreErrors;
import io.varve.web.http.RawRequestPath;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.stereotype.Component;

/**
 * Refuses new work once the service is told to stop. Running requests and open transactions run to
 * their end, and probes still work.
 */
@Component
final class DrainFilter implements ApiFilter, ApplicationListener<ContextClosedEvent> {
  private static final String API_PREFIX = "/v1/";
  private static final String OPEN_TRANSACTION_PREFIX = "/v1/transactions/";

  /** This path stays open, because the commit of an open transaction may need a new client id. */
  private static final String CLIENTS = "/v1/clients";

  private final ProblemWriter problems;
  private volatile boolean draining;

  DrainFilter(ProblemWriter problems) {
    this.problems = problems;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    draining = true;
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    if (draining && isNewWork(RawRequestPath.of(request))) {
      problems.write(request, response, StoreErrors.shuttingDown());
    } else {
      chain.proceed(response);
    }
  }

  private static boolean isNewWork(String path) {
    return path.startsWith(API_PREFIX)
        && !path.startsWith(OPEN_TRANSACTION_PREFIX)
        && !path.equals(CLIENTS);
  }
}
