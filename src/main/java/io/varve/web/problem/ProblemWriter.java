package io.varve.web.problem;

import io.varve.model.Revision;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.store.MvccTransactionManager;
import io.varve.web.auth.AuditLog;
import io.varve.web.http.EntityTags;
import io.varve.web.http.HttpStatuses;
import io.varve.web.http.PercentEncoding;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import io.varve.web.request.RestCall;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Writes errors as {@code application/problem+json} (RFC 9457). */
@Component
public record ProblemWriter(
    JsonMapper json,
    MvccTransactionManager transactions,
    RejectionMeters rejections,
    AuditLog audit,
    RevisionHeaders headers) {
  private static final Logger log = LoggerFactory.getLogger(ProblemWriter.class);

  private static final String MEDIA_TYPE = "application/problem+json";
  private static final long MS_PER_SECOND = 1000;

  /** A filter that responds with the problem that a later filter throws. */
  public void rejectOnError(ApiRequest request, HttpServletResponse response, ApiFilter.Chain chain)
      throws Exception {
    try {
      chain.proceed(response);
    } catch (StoreException e) {
      if (response.isCommitted()) {
        throw e; // the server closes the connection, so that no part passes for the whole
      }
      reject(RestCall.of(request, response), e);
    }
  }

  /** Rejects a request that has not reached a controller, with the headers of every response. */
  public void reject(ApiCall call, StoreException problem) throws IOException {
    headers.setAll(call);
    write(call, problem);
  }

  public void write(ApiCall call, StoreException problem) throws IOException {
    rejections.record(problem.code());
    audit.logFailure(call, problem.code());
    if (call.isCommitted()) {
      log.debug(
          "Cannot send an error, since the response is already committed: {}", problem.toString());
      return;
    }
    ProblemJson body = body(call, problem);
    byte[] bytes = json.writeValueAsBytes(body);
    call.discardResponse();
    call.setStatus(body.status());

    setHeaders(call, body);
    call.respond(MEDIA_TYPE, bytes.length).write(bytes);
  }

  /** Returns the body of a problem, and logs a server fault. */
  public static ProblemJson body(ApiCall call, StoreException problem) {
    String traceId = isServerFault(problem.code()) ? logWithTraceId(call, problem) : null;
    Caller caller = call.callerOrNull();
    boolean mayObserve = caller != null && caller.mayObserve();
    return ProblemJson.of(problem, PercentEncoding.toValidPath(call.uri()), traceId, mayObserve);
  }

  static boolean isServerFault(ErrorCode code) {
    HttpStatus status = HttpStatuses.of(code);
    return status == HttpStatus.INTERNAL_SERVER_ERROR || code == ErrorCode.STORAGE_IO;
  }

  /** Logs a problem, and returns the id of the request's trace or else a new trace id. */
  private static String logWithTraceId(ApiCall call, StoreException problem) {
    String traced = call.traceId();
    String traceId =
        traced == null
            ? HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong())
            : traced;
    log.error(
        "A request failed with a server error; its response has the trace id {}", traceId, problem);
    return traceId;
  }

  private void setHeaders(ApiCall call, ProblemJson problem) {
    HttpStatus status = HttpStatuses.of(problem.code());
    boolean isTemporary =
        status == HttpStatus.TOO_MANY_REQUESTS
            || status == HttpStatus.SERVICE_UNAVAILABLE
            || problem.code() == ErrorCode.JOB_RUNNING
            || problem.code() == ErrorCode.IDEMPOTENCY_IN_PROGRESS;
    if (isTemporary && problem.retryable()) {
      long ms = Objects.requireNonNullElse(problem.retryAfterMs(), MS_PER_SECOND);
      call.setHeader(
          HttpHeaders.RETRY_AFTER, Long.toString(Math.max(1, Math.ceilDiv(ms, MS_PER_SECOND))));
    }
    if (status == HttpStatus.REQUEST_TIMEOUT) {
      call.setHeader(HttpHeaders.CONNECTION, "close"); // the rest of the body is in the way
    }
    if (status == HttpStatus.UNAUTHORIZED) {
      call.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
    }
    if (problem.currentStoreId() != null) {
      call.setHeader(HttpHeaders.ETAG, '"' + problem.currentStoreId() + '"');
    }
    Long current = problem.currentRevision();
    if (current != null) {
      call.setHeader(
          HttpHeaders.ETAG, EntityTags.of(transactions.storeId(), new Revision(current)));
    }
  }
}
