package io.varve.web.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/** Sends the rest of each response, and makes a stopping server wait until that is done. */
final class FlushResponseValve extends ValveBase {
  /*
   * Spring Boot closes all connections once no request is in a servlet or counted as asynchronous.
   * But Tomcat sends what it has buffered only after the servlet has returned, and that is all of a
   * short response. So a write could be committed and lose its response. Here each request is counted
   * as asynchronous until its response is sent; nothing but a stop reads that count.
   */
  private final Context context;

  FlushResponseValve(Context context) {
    super(true);
    this.context = context;
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    context.incrementInProgressAsyncCount();
    try {
      getNext().invoke(request, response);
      if (!request.isAsync()) {
        response.finishResponse();
      }
    } finally {
      context.decrementInProgressAsyncCount();
    }
  }
}
