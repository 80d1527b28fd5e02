package io.varve.web.auth;

import io.varve.clock.StoreClock;
import io.varve.evm.Chain;
import io.varve.model.KeyRange;
import io.varve.model.api.ErrorCode;
import io.varve.security.access.AccessChange;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.web.http.HttpStatuses;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.json.BoundsJson;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.http.HttpServletResponse;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.HttpStatus;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Logs every administrative call and every refused call as a line of JSON to the logger {@value
 * #LOGGER}. This filter wraps all filters that may refuse a request, so their refusals are logged
 * too. A line contains no headers, and contains parameters only for an administrative call, so it
 * never contains a value or a token.
 */
@Component
public final class AuditLog implements ApiFilter {
  /** The logger of the audit lines, which nothing else writes to. */
  static final String LOGGER = "varve.audit";

  private static final Logger log = LoggerFactory.getLogger(LOGGER);

  /** The maximum logged length of a path or a method. The longest key paths are truncated. */
  private static final int MAX_CHARACTERS = 1024;

  /** W3C Trace Context, section 3.2: version, trace id, parent id, flags. */
  private static final Pattern TRACE_PARENT =
      Pattern.compile("[0-9a-f]{2}-([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}(?:-.*)?");

  private static final int MAX_PARAMETERS = 16;
  private static final int RECENT_LINES = 200;

  private final JsonMapper json;
  private final RefusalLimit ofStrangers = new RefusalLimit();
  private final RefusalLimit ofCallers = new RefusalLimit();
  private final RefusalLimit ofWriters = new RefusalLimit();
  private final InstantSource clock;
  private final Deque<Recent> recent = new ArrayDeque<>();

  /** A line with its source: the id of a caller, or a word for the lines of the server. */
  private record Recent(String source, AuditLine line) {}

  AuditLog(JsonMapper json, StoreClock clock) {
    this.json = json;
    this.clock = clock.system();
  }

  /** Logs a call that ends in an error, before its client gets the response. */
  public void logFailure(ApiCall call, ErrorCode code) {
    call.setErrorCode(code);
    log(call, HttpStatuses.of(code).value());
  }

  /** Logs a request before its long response, which a crash or the client may cut short. */
  public void logBeforeBody(ApiRequest request, HttpServletResponse response) {
    log(request.call(), response.getStatus());
  }

  /** Logs the request after the rest of the chain. */
  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    int status = HttpStatus.INTERNAL_SERVER_ERROR.value();
    try {
      chain.proceed(response);
      status = response.getStatus();
    } finally {
      log(request.call(), status);
    }
  }

  /** Logs a call that was refused or administrative, unless it has been logged. */
  public void log(ApiCall call, int status) {
    Caller caller = call.callerOrNull();
    boolean isRefused = isRefused(call, caller, status);
    boolean isAdminCall = caller != null && caller.adminAction() != null;
    if ((!isRefused && !isAdminCall) || !call.markAudited()) {
      return;
    }
    ErrorCode code = call.errorCode();
    Caller.Denial denial = caller == null ? null : caller.denial();
    AuditLine line =
        new AuditLine(
            isRefused ? "refused" : "admin",
            clock.instant(),
            caller == null ? null : caller.name(),
            call.remoteAddress(),
            truncate(call.method()),
            truncate(call.uri()),
            action(caller, denial),
            keys(denial),
            call.responseHeader(RevisionHeaders.REVISION),
            status,
            code == null ? null : code.name(),
            traceId(call),
            isAdminCall ? parameters(call) : null,
            null,
            isRefused ? reason(call.refusal(), caller, code) : null,
            null);
    submit(caller, line);
  }

  /**
   * Logs a call of another protocol that was refused or administrative.
   *
   * @param caller null if it is not authenticated
   * @param status the HTTP status that stands for its outcome
   * @param parameters the parameters of an administrative call
   * @param refusal why the credentials were refused, or null
   */
  public void logCall(
      @Nullable Caller caller,
      String from,
      String path,
      int status,
      @Nullable ErrorCode code,
      Map<String, String> parameters,
      @Nullable String refusal) {
    Caller.Denial denial = caller == null ? null : caller.denial();
    submit(
        caller,
        new AuditLine(
            caller == null || denial != null ? "refused" : "admin",
            clock.instant(),
            caller == null ? null : caller.name(),
            from,
            "POST",
            path,
            action(caller, denial),
            keys(denial),
            null,
            status,
            code == null ? null : code.name(),
            null,
            parameters.isEmpty() ? null : parameters,
            null,
            caller == null || denial != null ? reason(refusal, caller, code) : null,
            null));
  }

  /** Logs a token or a grant that has taken effect or has ended. */
  @EventListener
  void logChange(AccessChange change) {
    write("settings", AuditLine.of(change, clock.instant()));
  }

  private static @Nullable String reason(
      @Nullable String refusal, @Nullable Caller caller, @Nullable ErrorCode code) {
    if (refusal != null) {
      return truncate(refusal);
    } else if (caller == null) {
      return code == ErrorCode.FORBIDDEN
          ? "The site or the host of the request is not allowed."
          : null;
    } else if (!caller.principal().hasRights()) {
      List<String> groups = caller.principal().groups();
      return groups.equals(Principal.OMITTED_GROUPS)
          ? "The caller has too many groups for the provider's token. Use application roles."
          : "No grant names the caller or one of the " + groups.size() + " groups in its token.";
    } else if (caller.denial() != null) {
      return "The caller's rights do not include the action.";
    }
    return caller.identity().hasKeptRights()
        ? null
        : "The credentials have ended or lost a right during the call.";
  }

  /** Returns only the declared and accepted parameters, so a misplaced token is not logged. */
  private @Nullable Map<String, String> parameters(ApiCall call) {
    QueryParameters query = call.queryOrNull();
    Map<String, String> all = new TreeMap<>(query == null ? Map.of() : query.asMap());
    if (call.jsonBody() != null) {
      for (Map.Entry<String, JsonNode> field : json.valueToTree(call.jsonBody()).properties()) {
        JsonNode value = field.getValue();
        if (!value.isNull() && all.size() < MAX_PARAMETERS) {
          all.put(truncate(field.getKey()), value.isString() ? value.asString() : value.toString());
        }
      }
    }
    all.putAll(call.caller().auditedFacts());
    all.replaceAll((_, value) -> truncate(value));
    return all.isEmpty() ? null : all;
  }

  /** Counts by the id of the caller, because a person may choose the name in a line. */
  private void submit(@Nullable Caller caller, AuditLine line) {
    String id = caller == null ? "" : caller.principal().id();
    boolean isAdmitted;
    if (caller == null) {
      isAdmitted = ofStrangers.admits(String.valueOf(line.from()), line);
    } else if (line.audit().equals("refused")) {
      isAdmitted = ofCallers.admits(id, line);
    } else {
      isAdmitted = caller.adminAction() != Action.WRITE || ofWriters.admits(id, line);
    }
    if (isAdmitted) {
      write(caller == null || !id.isEmpty() ? id : caller.name(), line);
    }
  }

  /** Writes one line for each source whose refusals or changes have exceeded their limit. */
  @Scheduled(fixedDelay = 1, initialDelay = 1, timeUnit = TimeUnit.MINUTES)
  @EventListener(ContextClosedEvent.class)
  void summarizeRefusals() {
    Stream.of(ofStrangers, ofCallers, ofWriters)
        .flatMap(limit -> limit.endInterval().stream())
        .forEach(line -> write("summary", line));
  }

  private static @Nullable BoundsJson keys(Caller.@Nullable Denial denial) {
    return denial == null || denial.range().equals(KeyRange.ALL)
        ? null
        : BoundsJson.of(denial.range());
  }

  private void write(String source, AuditLine line) {
    log.info(json.writeValueAsString(line));
    synchronized (recent) {
      recent.addFirst(new Recent(source, line));
      if (recent.size() > RECENT_LINES) {
        dropOldestOfBusiestCaller();
      }
    }
  }

  /**
   * Drops a line of the caller with the most lines, so that no client can push out the lines of
   * other callers. All unauthenticated clients count as one caller.
   */
  private void dropOldestOfBusiestCaller() {
    Map<String, Long> counts =
        recent.stream().collect(Collectors.groupingBy(Recent::source, Collectors.counting()));
    long most = Collections.max(counts.values());
    recent.reversed().stream()
        .filter(line -> counts.getOrDefault(line.source, 0L) == most)
        .findFirst()
        .ifPresent(recent::removeLastOccurrence);
  }

  /** The last lines since the start, the newest first. */
  List<AuditLine> recent() {
    synchronized (recent) {
      return recent.stream().map(Recent::line).toList();
    }
  }

  /** Whether the call, or a part of it, was refused. */
  private static boolean isRefused(ApiCall call, @Nullable Caller caller, int status) {
    if (status == HttpStatus.UNAUTHORIZED.value()
        || status == HttpStatus.FORBIDDEN.value()
        || call.errorCode() == ErrorCode.UNAUTHENTICATED
        || call.errorCode() == ErrorCode.FORBIDDEN) {
      return true;
    }
    return caller == null ? !call.isPublic() : caller.denial() != null;
  }

  private static @Nullable String action(@Nullable Caller caller, Caller.@Nullable Denial refused) {
    Action action = refused == null ? null : refused.action();
    if (action == null && caller != null) {
      action = caller.adminAction();
    }
    return action == null ? null : action.verb();
  }

  private static @Nullable String traceId(ApiCall call) {
    String traced = call.traceId();
    String sent = call.header("traceparent");
    if (traced != null || sent == null) {
      return traced;
    }
    Matcher parent = TRACE_PARENT.matcher(sent);
    return parent.matches() ? parent.group(1) : null;
  }

  private static String truncate(String text) {
    return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "…";
  }
}
