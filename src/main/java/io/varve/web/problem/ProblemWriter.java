package io.varve.web.problem;

import io.varve.model.ErrorCode;
import io.varve.model.Revision;
import io.varve.model.StoreException;
import io.varve.model.TransactionErrors;
import io.varve.session.StoreManager;
import io.varve.tracing.RequestTraceId;
import io.varve.txn.conflict.Conflict;
import io.varve.web.auth.AuditLog;
import io.varve.web.http.EntityTags;
import io.varve.web.http.HttpStatuses;
import io.varve.web.http.PercentEncoding;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
public final class ProblemWriter {
  private static final Logger log = LoggerFactory.getLogger(ProblemWriter.class);

  private static final String MEDIA_TYPE = "application/problem+json";
  private static final String TYPE = "urn:varve:problem:";
  private static final long MS_PER_SECOND = 1000;

  private final JsonMapper json;
  private final StoreManager stores;
  private final RejectionMeters rejections;
  private final AuditLog audit;
  private final RevisionHeaders headers;

  ProblemWriter(
      JsonMapper json,
      StoreManager stores,
      RejectionMeters rejections,
      AuditLog audit,
      RevisionHeaders headers) {
    this.json = json;
    this.stores = stores;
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
    HttpStatus status = HttpStatuses.of(problem.code());
    byte[] body = json.writeValueAsBytes(body(request, problem));
    response.resetBuffer();
    response.setStatus(status.value());
    response.setContentType(MEDIA_TYPE);
    response.setContentLength(body.length);
    setHeaders(response, problem, status);
    response.getOutputStream().write(body);
  }

  /**
   * Responds in place of a request's thread that waits for the disk; see docs/adr/0025. Tells the
   * client to close the connection, whose next request would wait for that thread too.
   */
  public void sendUnknownOutcome(HttpServletRequest request, HttpServletResponse response) {
    try {
      response.setHeader(HttpHeaders.CONNECTION, "close");
      write(request, response, TransactionErrors.unknownOutcome(null));
      response.getOutputStream().close();
    } catch (IOException e) {
      log.debug("Cannot send an unknown outcome, since the client is gone: {}", e.toString());
    }
  }

  /** Returns the members of a problem, in order, for a response of which it is only a part. */
  public static Map<String, Object> body(HttpServletRequest request, StoreException problem) {
    Map<String, Object> body = body(instance(request), problem);
    if (isServerFault(problem.code())) {
      body.put("traceId", logWithTraceId(request, problem));
    }
    return body;
  }

  /** Returns the members of a problem without the trace id that internal errors have. */
  static Map<String, Object> body(String instance, StoreException problem) {
    ErrorCode code = problem.code();
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("type", TYPE + code.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    body.put("title", code.title());
    body.put("status", HttpStatuses.of(code).value());
    body.put("code", code.name());
    body.put("detail", problem.detail());
    body.put("instance", instance);
    body.put("retryable", isRetryable(problem));
    problem.context().forEach((name, fact) -> body.put(name, toJson(fact)));
    body.remove("directory"); // of the server
    return body;
  }

  /** Returns the path that the client asked for, even if the server has forwarded the request. */
  private static String instance(HttpServletRequest request) {
    if (request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI) instanceof String original) {
      return PercentEncoding.toValidPath(original);
    }
    // There is none where the request line could not be read.
    return PercentEncoding.toValidPath(Objects.requireNonNullElse(request.getRequestURI(), "/"));
  }

  /**
   * Whether the request may be sent again. A write whose outcome is unknown may be stored: a retry
   * could apply it twice. A transaction that has ended stays as it is, however often its commit is
   * sent.
   */
  private static boolean isRetryable(StoreException problem) {
    Map<String, Object> context = problem.context();
    return problem.code().retryable()
        && !context.containsKey("outcome")
        && !context.containsKey("state");
  }

  private static Object toJson(Object fact) {
    return fact instanceof List<?> list
        ? list.stream()
            .map(item -> item instanceof Conflict conflict ? ConflictJson.of(conflict) : item)
            .toList()
        : fact;
  }

  static boolean isServerFault(ErrorCode code) {
    HttpStatus status = HttpStatuses.of(code);
    return status == HttpStatus.INTERNAL_SERVER_ERROR || code == ErrorCode.STORAGE_IO;
  }

  /** Logs a problem and returns its trace id: that of the trace it happened in, or a new one. */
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

  private void setHeaders(HttpServletResponse response, StoreException problem, HttpStatus status) {
    Map<String, Object> facts = problem.context();
    boolean isTemporary =
        status == HttpStatus.TOO_MANY_REQUESTS
            || status == HttpStatus.SERVICE_UNAVAILABLE
            || problem.code() == ErrorCode.JOB_RUNNING
            || problem.code() == ErrorCode.IDEMPOTENCY_IN_PROGRESS;
    if (isTemporary && isRetryable(problem)) {
      long ms = facts.get("retryAfterMs") instanceof Long wait ? wait : MS_PER_SECOND;
      response.setHeader(
          HttpHeaders.RETRY_AFTER, Long.toString(Math.max(1, Math.ceilDiv(ms, MS_PER_SECOND))));
    }
    if (status == HttpStatus.REQUEST_TIMEOUT) {
      response.setHeader(HttpHeaders.CONNECTION, "close"); // the rest of the body is in the way
    }
    if (status == HttpStatus.UNAUTHORIZED) {
      response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
    }
    if (facts.get("currentStoreId") instanceof String current) {
      response.setHeader(HttpHeaders.ETAG, '"' + current + '"');
    }
    if (facts.get("currentRevision") instanceof Long current) {
      response.setHeader(HttpHeaders.ETAG, EntityTags.of(stores.storeId(), new Revision(current)));
    }
  }
}
