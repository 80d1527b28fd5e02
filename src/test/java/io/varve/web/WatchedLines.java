package io.varve.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A watch that is open. Reading waits for the next line; the test's own timeout bounds it. */
public final class WatchedLines implements AutoCloseable {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpResponse<InputStream> response;
  private final BufferedReader lines;

  private WatchedLines(int port, String query, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/watch?" + query));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    assertThat(response.statusCode()).isEqualTo(200);
    lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
  }

  /** Opens a watch, which must be let in. */
  public static WatchedLines open(int port, String query, String... headers) {
    return new WatchedLines(port, query, headers);
  }

  /** Opens a watch, and waits until it hears of the next commit. */
  public static WatchedLines current(int port, String query) {
    WatchedLines watch = open(port, query);
    assertThat(watch.next().has("progress")).isTrue();
    return watch;
  }

  public String header(String name) {
    return response.headers().firstValue(name).orElse("");
  }

  /** The next line; fails at the end. */
  public String line() {
    try {
      String line = lines.readLine();
      assertThat(line).as("a line, and not the end of the stream").isNotNull();
      return line;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The next line; null where the stream has ended, in good order or not. */
  public @Nullable String lineIfAny() {
    try {
      return lines.readLine();
    } catch (IOException _) {
      return null;
    }
  }

  public JsonNode next() {
    return JSON.readTree(line());
  }

  /** The next line that is no progress. */
  public JsonNode event() {
    JsonNode next = next();
    while (next.has("progress")) {
      next = next();
    }
    return next;
  }

  /** Every line up to the end of the stream. */
  public List<JsonNode> rest() {
    List<JsonNode> rest = new ArrayList<>();
    lines.lines().forEach(line -> rest.add(JSON.readTree(line)));
    return rest;
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
