package io.varve.web.problem;

import io.varve.model.Revision;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.store.MvccTransactionManager;
import io.varve.tracing.RequestTraceId;
import io.varve.web.auth.AuditLog;
import io.varve.web.http.EntityTags;
import io.varve.web.http.HttpStatuses;
import io.varve.web.http.PercentEncoding;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Writes errors as {@code application/problem+json} (RFC 9457). */
@Component
public final class ProblemWriter {
  private static final Logger log = LoggerFactory.getLogger(ProblemWriter.class);

  private static final String MEDIA_TYPE = "application/problem+json";
  private static final long MS_PER_SECOND = 1000;

  private final JsonMapper json;
  private final MvccTransactionManager transactions;
  private final RejectionMeters rejections;
  private final AuditLog audit;
  private final RevisionHeaders headers;

  ProblemWriter(
      JsonMapper json,
      MvccTransactionManager transactions,
      RejectionMeters rejections,
      AuditLog audit,
      RevisionHeaders headers) {
    this.json = json;
    this.transactions = transactions;
    this.rejections = rejections;
    this.audit = audit;
    this.headers = headers;
  }

  /** A filter that responds with the problem that a later filter throws. */
  public void rejectOnError(ApiRequest request, HttpServletResponse response, ApiFilter.Chain chain)
      throws IOException, ServletException {
    try {
      chain.proceed(response);
    } catch (StoreException e) {
      if (response.isCommitted()) {
        throw e; // the server closes the connection, so that no part passes for the whole
      }
      reject(request, response, e);
    }
  }

  /** Rejects a request that has not reached a controller, with the headers of every response. */
  public void reject(
      HttpServletRequest request, HttpServletResponse response, StoreException problem)
      throws IOException {
    headers.setAll(response);
    write(request, response, problem);
  }

  public void write(
      HttpServletRequest request, HttpServletResponse response, StoreException problem)
      throws IOException {
    rejections.record(problem.code());
    audit.logFailure(request, response, problem.code());
    if (response.isCommitted()) {
      log.debug(
          "Cannot send an error, since the response is already committed: {}", problem.toString());
      return;
    }
    ProblemJson body = body(request, problem, /* line= */ null);
    byte[] bytes = json.writeValueAsBytes(body);
    response.resetBuffer();
    response.setStatus(body.status());
    response.setContentType(MEDIA_TYPE);
    response.setContentLength(bytes.length);
    setHeaders(response, body);
    response.getOutputStream().write(bytes);
  }

  /** Returns the body of a problem, and logs a server fault; {@code line} is for bulk loads. */
  public static ProblemJson body(
      HttpServletRequest request, StoreException problem, @Nullable Long line) {
    String traceId = isServerFault(problem.code()) ? logWithTraceId(request, problem) : null;
    ApiRequest known = ApiRequest.find(request);
    Caller caller = known == null ? null : known.callerOrNull();
    boolean mayObserve = caller != null && caller.mayObserve();
    return ProblemJson.of(problem, instance(request), line, traceId, mayObserve);
  }

  /** Returns the path that the client asked for, even if the server has forwarded the request. */
  private static String instance(HttpServletRequest request) {
    if (request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI) instanceof String original) {
      return PercentEncoding.toValidPath(original);
    }
    // There is none where the request line could not be read.
    return PercentEncoding.toValidPath(Objects.requireNonNullElse(request.getRequestURI(), "/"));
  }

  static boolean isServerFault(ErrorCode code) {
    HttpStatus status = HttpStatuses.of(code);
    return status == HttpStatus.INTERNAL_SERVER_ERROR || code == ErrorCode.STORAGE_IO;
  }

  /** Logs a problem, and returns the id of the request's trace or else a new trace id. */
  private static String logWithTraceId(HttpServletRequest request, StoreException problem) {
    String traced = RequestTraceId.idOf(request);
    String traceId =
        traced == null
            ? HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong())
            : traced;
    log.error(
        "A request failed with a server error; its response has the trace id {}", traceId, problem);
    return traceId;
  }

  private void setHeaders(HttpServletResponse response, ProblemJson problem) {
    HttpStatus status = HttpStatuses.of(problem.code());
    boolean isTemporary =
        status == HttpStatus.TOO_MANY_REQUESTS
            || status == HttpStatus.SERVICE_UNAVAILABLE
            || problem.code() == ErrorCode.JOB_RUNNING
            || problem.code() == ErrorCode.IDEMPOTENCY_IN_PROGRESS;
    if (isTemporary && problem.retryable()) {
      long ms = Objects.requireNonNullElse(problem.retryAfterMs(), MS_PER_SECOND);
      response.setHeader(
          HttpHeaders.RETRY_AFTER, Long.toString(Math.max(1, Math.ceilDiv(ms, MS_PER_SECOND))));
    }
    if (status == HttpStatus.REQUEST_TIMEOUT) {
      response.setHeader(HttpHeaders.CONNECTION, "close"); // the rest of the body is in the way
    }
    if (status == HttpStatus.UNAUTHORIZED) {
      response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
    }
    if (problem.currentStoreId() != null) {
      response.setHeader(HttpHeaders.ETAG, '"' + problem.currentStoreId() + '"');
    }
    Long current = problem.currentRevision();
    if (current != null) {
      response.setHeader(
          HttpHeaders.ETAG, EntityTags.of(transactions.storeId(), new Revision(current)));
    }
  }
}
