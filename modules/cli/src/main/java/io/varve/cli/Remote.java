package io.varve.cli;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Calls the parts of the HTTP API that the Java client does not cover, with JSON in both
 * directions.
 */
final class Remote implements AutoCloseable {
  private static final JsonMapper MAPPER = JsonMapper.shared();

  /** In place of a timeout, for work that takes as long as it takes. */
  private static final Duration ENDLESS = Duration.ofNanos(Long.MAX_VALUE);

  private final Connection connection;
  private final Duration timeout;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();

  Remote(Connection connection) {
    this(connection, Duration.ofMinutes(1));
  }

  /** Creates a remote whose calls may each take {@code timeout}. */
  Remote(Connection connection, Duration timeout) {
    this.connection = connection;
    this.timeout = timeout;
  }

  JsonNode get(String path) {
    return json(send("GET", path, null, timeout));
  }

  JsonNode post(String path, @Nullable JsonNode body, String... headers) {
    return json(send("POST", path, body, timeout, headers));
  }

  /** Posts a request for work on the whole store, and waits however long that takes. */
  JsonNode run(String path, @Nullable JsonNode body) {
    return json(send("POST", path, body, ENDLESS));
  }

  void delete(String path) {
    var _ = send("DELETE", path, null, timeout);
  }

  /** Returns the id of the open store, which changes with a restore. */
  String storeId() {
    return send("GET", "/v1/limits", null, timeout)
        .headers()
        .firstValue("Varve-Store-Id")
        .orElse("");
  }

  /**
   * Sends a request once.
   *
   * @param patience how long to wait for the whole answer
   * @param headers names and values in turn
   * @throws Failure if there is no answer, or it is not a success
   */
  private HttpResponse<String> send(
      String method, String path, @Nullable JsonNode body, Duration patience, String... headers) {
    String base = connection.url().toString().replaceFirst("/$", "");
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path));
    request.header("Accept", "application/json, application/problem+json");
    if (connection.token() != null) {
      request.header("Authorization", "Bearer " + connection.token());
    }
    if (body != null) {
      request.header("Content-Type", "application/json");
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    request.method(
        method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.toString()));
    try {
      // The timeout of a request ends with the headers; this one covers the whole answer.
      HttpResponse<String> response =
          http.sendAsync(request.build(), BodyHandlers.ofString())
              .get(patience.toNanos(), TimeUnit.NANOSECONDS);
      if (response.statusCode() >= 300) {
        throw refused(response);
      }
      return response;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure(ExitCode.UNAVAILABLE, method + ' ' + path + " was interrupted.");
    } catch (ExecutionException _) {
      throw new Failure(
          ExitCode.UNAVAILABLE, method + ' ' + path + " got no answer from " + base + '.');
    } catch (TimeoutException _) {
      throw new Failure(
          ExitCode.UNAVAILABLE,
          method + ' ' + path + " got no answer from " + base + " within " + patience + '.');
    }
  }

  private static Failure refused(HttpResponse<String> response) {
    int status = response.statusCode();
    JsonNode problem;
    try {
      problem = json(response);
    } catch (Failure e) {
      return new Failure(ExitCode.ofStatus(status), status + ": " + e.getMessage());
    }
    return new Failure(
        ExitCode.ofStatus(status),
        status
            + " "
            + problem.path("code").asString("")
            + ": "
            + problem.path("detail").asString(problem.path("message").asString(""))
            + (problem.has("field") ? " (" + problem.path("field").asString() + ')' : ""));
  }

  private static JsonNode json(HttpResponse<String> response) {
    try {
      return response.body().isEmpty()
          ? JsonNodeFactory.instance.objectNode()
          : MAPPER.readTree(response.body());
    } catch (JacksonException _) {
      throw new Failure(ExitCode.UNAVAILABLE, "The answer is not JSON. Is this a Varve server?");
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
