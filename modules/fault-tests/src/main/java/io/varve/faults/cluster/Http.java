package io.varve.faults.cluster;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to nodes, and never retries them. Thread-safe. */
public final class Http implements AutoCloseable {
  private final HttpClient client;

  public Http(@Nullable SSLContext tls) {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    client = (tls == null ? builder : builder.sslContext(tls)).build();
  }

  public static HttpRequest.Builder postOf(String json) {
    return HttpRequest.newBuilder()
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(json));
  }

  public static JsonNode parse(String json) {
    return JsonMapper.shared().readTree(json);
  }

  static boolean isSuccess(HttpResponse<?> response) {
    return response.statusCode() / 100 == 2;
  }

  public HttpResponse<String> send(
      Node node, String path, HttpRequest.Builder request, Duration timeout) throws IOException {
    try {
      return client.send(
          request.uri(node.uri(path)).timeout(timeout).build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /** Returns the body of the response to a GET; empty after an error or without a response. */
  public Optional<String> get(Node node, String path, Duration timeout) {
    return bodyOf(node, path, HttpRequest.newBuilder(), timeout);
  }

  /** Returns the body of the response to a POST; empty after an error or without a response. */
  public Optional<String> post(Node node, String path, String json, Duration timeout) {
    return bodyOf(node, path, postOf(json), timeout);
  }

  private Optional<String> bodyOf(
      Node node, String path, HttpRequest.Builder request, Duration timeout) {
    try {
      return Optional.of(send(node, path, request, timeout))
          .filter(Http::isSuccess)
          .map(HttpResponse::body);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
