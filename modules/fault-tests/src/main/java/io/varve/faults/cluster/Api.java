package io.varve.faults.cluster;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Calls the HTTP API of one node. Unlike the Java client, it retries only in {@link #patiently}, so
 * its callers see what the server responded. Thread-safe.
 *
 * @param token a bearer token, or empty
 * @param observer is asked before each request for the consumer of its response
 */
public record Api(
    HttpClient client,
    URI node,
    String token,
    Duration timeout,
    Supplier<Consumer<HttpResponse<String>>> observer) {

  /** The header with the revision that was read or written; it is added to each JSON body. */
  public static final String REVISION = "Varve-Revision";

  /** Longer than an overloaded machine takes to start a node. */
  public static final Duration PATIENCE = Duration.ofMinutes(10);

  /** Shorter than most faults, so that some outcomes stay unknown. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Duration RETRY_AFTER = Duration.ofMillis(200);

  private static final Set<String> PERMANENT =
      Set.of("UNAUTHENTICATED", "FORBIDDEN", "NOT_FOUND", "MALFORMED_REQUEST", "INTERNAL_ERROR");

  /** A call that did not succeed; the message is a code. */
  public static final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean mayHaveRun;

    public Failure(String code, boolean mayHaveRun) {
      super(code);
      this.mayHaveRun = mayHaveRun;
    }

    public boolean mayHaveRun() {
      return mayHaveRun;
    }
  }

  /** A call that may be repeated. */
  public interface Call<T> {
    T on(Api api) throws Failure;
  }

  public Api(HttpClient client, URI node, String token) {
    this(client, node, token, TIMEOUT, () -> _ -> {});
  }

  /** Returns a client that the nodes can share. The caller shuts it down. */
  public static HttpClient newClient(@Nullable SSLContext tls) {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    return (tls == null ? builder : builder.sslContext(tls)).build();
  }

  public static HttpRequest.Builder postOf(String json) {
    return HttpRequest.newBuilder()
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(json));
  }

  public static JsonNode parse(String json) {
    return JsonMapper.shared().readTree(json);
  }

  /** Returns a put for {@code /v1/txn}. No run reaches its expiry. */
  public static String putJson(String key, String value, boolean expires) {
    return "{\"put\":{\"key\":\"%s\",\"value\":\"%s\"%s}}"
        .formatted(key, value, expires ? ",\"ttl\":\"P365D\"" : "");
  }

  public static String deleteJson(String key) {
    return "{\"delete\":{\"key\":\"" + key + "\"}}";
  }

  public static boolean isSuccess(HttpResponse<?> response) {
    return response.statusCode() / 100 == 2;
  }

  public Api withTimeout(Duration other) {
    return new Api(client, node, token, other, observer);
  }

  public Api withObserver(Supplier<Consumer<HttpResponse<String>>> other) {
    return new Api(client, node, token, timeout, other);
  }

  /** Sends a request, and returns the response whatever its status is. */
  public HttpResponse<String> exchange(String path, HttpRequest.Builder request) throws Failure {
    if (!token.isEmpty()) {
      request.setHeader("Authorization", "Bearer " + token);
    }
    Consumer<HttpResponse<String>> observed = observer.get();
    try {
      HttpResponse<String> response =
          client.send(
              request.uri(node.resolve(path)).timeout(timeout).build(),
              HttpResponse.BodyHandlers.ofString());
      observed.accept(response);
      return response;
    } catch (ConnectException _) {
      throw new Failure("NOT_CONNECTED", false);
    } catch (IOException _) {
      throw new Failure("NO_RESPONSE", true);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure("NO_RESPONSE", true);
    }
  }

  /**
   * Returns the JSON body of a response; for a missing key that is the problem, which has no value.
   * It takes the server at its word: a refusal without {@code "outcome"} had no effect.
   */
  public JsonNode send(String path, HttpRequest.Builder request) throws Failure {
    HttpResponse<String> response = exchange(path, request);
    try {
      JsonNode body = parse(response.body());
      String code = body.path("code").asString("");
      if (isSuccess(response) || code.equals("KEY_NOT_FOUND")) {
        ObjectNode object = body.asObject();
        response.headers().firstValueAsLong(REVISION).ifPresent(at -> object.put(REVISION, at));
        return object;
      }
      if (code.isEmpty()) { // the response of a proxy
        throw new Failure("HTTP_" + response.statusCode(), true);
      }
      throw new Failure(code, response.statusCode() == 500 || body.has("outcome"));
    } catch (JacksonException _) {
      throw new Failure("NO_RESPONSE", true);
    }
  }

  public JsonNode get(String path) throws Failure {
    return send(path, HttpRequest.newBuilder());
  }

  public JsonNode post(String path, Map<String, ?> body) throws Failure {
    return send(path, postOf(JsonMapper.shared().writeValueAsString(body)));
  }

  public JsonNode post(String path) throws Failure {
    return send(path, HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.noBody()));
  }

  /** Returns the body of the response; empty after an error or without a response. */
  public Optional<String> trySend(String path, HttpRequest.Builder request) {
    try {
      return Optional.of(exchange(path, request)).filter(Api::isSuccess).map(HttpResponse::body);
    } catch (Failure _) {
      return Optional.empty();
    }
  }

  public Optional<String> tryGet(String path) {
    return trySend(path, HttpRequest.newBuilder());
  }

  /** Returns the lines of a scan, if it is complete. */
  public Optional<String> tryScan(String query) {
    var request = HttpRequest.newBuilder().header("Accept", "application/x-ndjson");
    return trySend("/v1/entries?" + query, request).filter(scan -> scan.contains("\"done\":true"));
  }

  public Optional<JsonNode> tryPost(String path, String json) {
    return trySend(path, postOf(json)).map(Api::parse);
  }

  /** Repeats a call until it succeeds; throws {@link IllegalStateException} if it cannot. */
  public <T> T patiently(Call<T> call) {
    long beganNanos = System.nanoTime();
    while (true) {
      try {
        return call.on(withTimeout(PATIENCE));
      } catch (Failure e) {
        if (PERMANENT.contains(e.getMessage()) || Waits.since(beganNanos).compareTo(PATIENCE) > 0) {
          throw new IllegalStateException(node + ": " + e.getMessage(), e);
        }
        Waits.sleep(RETRY_AFTER);
      }
    }
  }
}
