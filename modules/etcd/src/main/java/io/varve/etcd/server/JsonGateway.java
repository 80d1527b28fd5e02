package io.varve.etcd.server;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The API as JSON over HTTP, in the form of etcd's gateway. Thread-safe. */
public final class JsonGateway {
  /**
   * Matches the path prefixes of the gateway, including the prefixes that older clients use.
   * Debian's etcd3gw uses the oldest prefix by default.
   */
  private static final Pattern PREFIX = Pattern.compile("/v3(?:alpha|beta)?/");

  /** The path of the OpenAPI document, which has the same prefix but is not part of the gateway. */
  private static final String OPENAPI = "/v3/api-docs";

  private static final String VERSION = "/version";
  private static final String HEALTH = "/health";

  /** Matches the paths at which the HTTP port serves the service's own probes instead of etcd's. */
  private static final Pattern PROBE = Pattern.compile("/(livez|readyz)(?:/[a-z_]+)?");

  static final String JSON = "application/json";

  private final EtcdService service;

  public JsonGateway(EtcdService service) {
    this.service = service;
  }

  /** Whether the gateway serves a path. */
  public static boolean serves(String path) {
    return path.equals(VERSION)
        || path.equals(HEALTH)
        || (PREFIX.matcher(path).lookingAt() && !path.startsWith(OPENAPI));
  }

  /**
   * Responds to a request for a path that {@link #serves} accepts. Blocks until the call has ended.
   */
  public void serve(HttpCall http) throws IOException {
    Matcher prefix = PREFIX.matcher(http.path());
    if (!prefix.lookingAt()) {
      serveProbe(http);
      return;
    }
    String path = http.path().substring(prefix.end());
    Method method = Method.at(path);
    if (method == null) {
      refusePath(http);
    } else if ("websocket".equalsIgnoreCase(http.header("Upgrade"))) {
      String text =
          "Varve has no WebSocket for this call. Send a POST, whose response is a stream.";
      fail(http, new EtcdException(Status.Code.UNIMPLEMENTED, text));
    } else if (!http.method().equals("POST")) {
      fail(http, new EtcdException(Status.Code.UNIMPLEMENTED, "Method Not Allowed"));
    } else {
      try (Allocation allocation = service.allocate()) {
        serve(method, new JsonExchange(method, http, allocation));
      }
    }
  }

  /**
   * Responds to any request on the etcd port. Requests from web pages are refused, because the
   * service's rules for browsers do not apply on that port. Such requests are recognized by {@code
   * Origin}, which browsers send with every POST.
   */
  void serveOnEtcdPort(HttpCall http) throws IOException {
    Matcher probe = PROBE.matcher(http.path());
    if (http.header("Origin") != null) {
      String text = "This port does not serve web pages. Use the same path on the HTTP port.";
      fail(http, new EtcdException(Status.Code.PERMISSION_DENIED, text));
    } else if (serves(http.path())) {
      serve(http);
    } else if (!probe.matches()) {
      refusePath(http);
    } else {
      boolean needsLeader =
          probe.group(1).equals("readyz") && !has(http, "exclude=linearizable_read");
      String problem = service.healthProblem(needsLeader, false);
      int status =
          problem.isEmpty() ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE;
      String text = (problem.isEmpty() ? "ok" : problem) + "\n";
      http.respond(status, "text/plain").write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  private static boolean has(HttpCall http, String parameter) {
    return List.of(http.query().split("&")).contains(parameter);
  }

  private static void refusePath(HttpCall http) throws IOException {
    EtcdException error = UnimplementedCalls.errorOf(http.path());
    fail(http, error == null ? new EtcdException(Status.Code.NOT_FOUND, "Not Found") : error);
  }

  private void serve(Method method, JsonExchange exchange) throws IOException {
    EtcdException error;
    try {
      exchange.read(service.settings().maxMessageBytes(), service.admit(method, exchange) != null);
      error = service.serve(method, exchange);
    } catch (EtcdException e) {
      error = e;
    }
    if (error != null && !error.is(EtcdError.CANCELED)) {
      exchange.sendLine(
          statusOf(error.code()), method.hasOneResponse() ? json(error) : jsonInStream(error));
    }
  }

  private void serveProbe(HttpCall http) throws IOException {
    if (!http.method().equals("GET")) {
      refuseMethod(http);
    } else if (http.path().equals(VERSION)) {
      String versions =
          "{\"etcdserver\":\"%1$s\",\"etcdcluster\":\"%1$s\"}"
              .formatted(StatusAndAuthCalls.VERSION);
      respond(http, HttpURLConnection.HTTP_OK, versions);
    } else {
      String reason =
          service.healthProblem(!has(http, "serializable=true"), !has(http, "exclude=NOSPACE"));
      respond(
          http,
          reason.isEmpty() ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE,
          "{\"health\":\"%s\",\"reason\":\"%s\"}".formatted(reason.isEmpty(), reason));
    }
  }

  private static void refuseMethod(HttpCall http) throws IOException {
    var error = new EtcdException(Status.Code.UNIMPLEMENTED, "Method Not Allowed");
    respond(http, HttpURLConnection.HTTP_BAD_METHOD, json(error));
  }

  private static void fail(HttpCall http, EtcdException error) throws IOException {
    respond(http, statusOf(error.code()), json(error));
  }

  private static void respond(HttpCall http, int status, String json) throws IOException {
    http.respond(status, JSON).write(json.getBytes(StandardCharsets.UTF_8));
  }

  private static String json(EtcdException error) {
    var json = new JsonObject();
    json.addProperty("error", error.text());
    json.addProperty("code", error.code().value());
    json.addProperty("message", error.text());
    return json.toString();
  }

  private static String jsonInStream(EtcdException error) {
    var json = new JsonObject();
    json.addProperty("grpc_code", error.code().value());
    json.addProperty("http_code", statusOf(error.code()));
    json.addProperty("message", error.text());
    return "{\"error\":" + json + "}";
  }

  /** Returns the HTTP status for a gRPC status, as etcd's gateway does. */
  public static int statusOf(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, OUT_OF_RANGE, FAILED_PRECONDITION -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case CANCELLED -> 408;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
