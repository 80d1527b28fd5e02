package io.varve.web.tomcat;

import io.varve.model.Key;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.web.http.HttpStatuses;
import io.varve.web.http.KeyParser;
import io.varve.web.http.SecurityHeaders;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.RestCall;
import java.io.IOException;
import java.util.regex.Pattern;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ErrorReportValve;
import org.jspecify.annotations.Nullable;

/**
 * Writes a problem in place of the server's own page for requests that the server refuses before
 * any filter or controller sees them, for instance for a path that is not UTF-8.
 */
final class ProblemValve extends ErrorReportValve {
  private static final Pattern KEY = Pattern.compile("/v1/(?:kv|entries)(?:-b64)?/");

  private static final Pattern KEY_IN_TRANSACTION =
      Pattern.compile("/v1/transactions/[^/]*/kv(-b64)?/");

  private final ProblemWriter problems;
  private final SecurityHeaders securityHeaders;
  private final String contextPath;

  ProblemValve(ProblemWriter problems, SecurityHeaders securityHeaders, String contextPath) {
    this.problems = problems;
    this.securityHeaders = securityHeaders;
    this.contextPath = contextPath;
  }

  @Override
  protected void report(Request request, Response response, @Nullable Throwable thrown) {
    int status = response.getStatus();
    if (status < 400 || response.getContentWritten() > 0 || !response.setErrorReported()) {
      return;
    }
    try {
      securityHeaders.writeStrict(request.getRequest(), response.getResponse());
      problems.reject(
          RestCall.of(request.getRequest(), response.getResponse()),
          problem(request, status, thrown));
      response.finishResponse();
    } catch (IOException _) {
      // The client is gone.
    }
  }

  /** Returns the error for an invalid key in the path, or else the error for the status. */
  private StoreException problem(Request request, int status, @Nullable Throwable thrown) {
    StoreException problem = HttpStatuses.errorOf(status, thrown);
    String uri = request.getRequestURI();
    if (problem.code() != ErrorCode.MALFORMED_REQUEST
        || uri == null
        || !uri.startsWith(contextPath)) {
      return problem;
    }
    String path = uri.substring(contextPath.length());
    try {
      if (KEY.matcher(path).lookingAt()) {
        Key _ = KeyParser.fromPath(path);
      } else if (KEY_IN_TRANSACTION.matcher(path).lookingAt()) {
        Key _ = KeyParser.fromTransactionPath(path);
      }
      return problem;
    } catch (StoreException e) {
      return e;
    }
  }
}
