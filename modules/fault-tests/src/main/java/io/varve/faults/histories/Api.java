package io.varve.faults.histories;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Calls the HTTP API of one node. It never retries, unlike the Java client, so a history shows what
 * the server responded.
 *
 * @param token a bearer token, or empty
 */
record Api(HttpClient client, URI node, String token, Duration timeout) {
  /** The header with the revision that was read or written; it is added to each body. */
  static final String REVISION = "Varve-Revision";

  private static final int OK = 200;
  private static final int REDIRECT = 300;
  private static final int SERVER_ERROR = 500;
  private static final Set<String> PERMANENT =
      Set.of("UNAUTHENTICATED", "FORBIDDEN", "NOT_FOUND", "MALFORMED_REQUEST", "INTERNAL_ERROR");

  /** A call that did not succeed; the message is a code. */
  static final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean mayHaveRun;

    Failure(String code, boolean mayHaveRun) {
      super(code);
      this.mayHaveRun = mayHaveRun;
    }

    boolean mayHaveRun() {
      return mayHaveRun;
    }

    /** Whether waiting can help. */
    boolean mayPass() {
      return !PERMANENT.contains(getMessage());
    }
  }

  Api withTimeout(Duration other) {
    return new Api(client, node, token, other);
  }

  /** Reads; for a missing key it returns the problem, which has no value. */
  JsonNode get(String path) throws Failure {
    return send(HttpRequest.newBuilder(node.resolve(path)));
  }

  JsonNode post(String path, Map<String, ?> body) throws Failure {
    return send(
        HttpRequest.newBuilder(node.resolve(path))
            .header("Content-Type", "application/json")
            .POST(
                HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body))));
  }

  JsonNode post(String path) throws Failure {
    return send(
        HttpRequest.newBuilder(node.resolve(path)).POST(HttpRequest.BodyPublishers.noBody()));
  }

  private JsonNode send(HttpRequest.Builder request) throws Failure {
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    try {
      HttpResponse<String> response =
          client.send(request.timeout(timeout).build(), HttpResponse.BodyHandlers.ofString());
      ObjectNode body = body(response.statusCode(), response.body()).asObject();
      response.headers().firstValueAsLong(REVISION).ifPresent(value -> body.put(REVISION, value));
      return body;
    } catch (ConnectException _) {
      throw new Failure("NOT_CONNECTED", false);
    } catch (IOException | JacksonException _) {
      throw new Failure("NO_RESPONSE", true);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure("NO_RESPONSE", true);
    }
  }

  /** Takes the server at its word: a refusal without {@code "outcome"} had no effect. */
  private static JsonNode body(int status, String text) throws Failure {
    JsonNode body = JsonMapper.shared().readTree(text);
    String code = body.path("code").asString("");
    if ((status >= OK && status < REDIRECT) || code.equals("KEY_NOT_FOUND")) {
      return body;
    }
    if (code.isEmpty()) { // the response of a proxy
      throw new Failure("HTTP_" + status, true);
    }
    throw new Failure(code, status == SERVER_ERROR || body.has("outcome"));
  }
}
