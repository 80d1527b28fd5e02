package io.varve.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Requests with the responses that a release gave. Today's response may have more fields. A field
 * that is recorded as null must be absent, and a long text is recorded as its digest.
 */
record RecordedResponses(Instant time, JsonNode requests) {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String DIGEST = "sha256:";
  private static final int DIGEST_BYTES = 6;

  /** What a response depends on, in the order in which the store gives it up. */
  enum Lasts {
    LOG,
    HISTORY,
    ALWAYS
  }

  static RecordedResponses read(Path file) {
    JsonNode root = JSON.readTree(file);
    return new RecordedResponses(Instant.parse(root.get("time").asString()), root.get("requests"));
  }

  /** Repeats the requests whose responses last at least as long as {@code least}, and compares. */
  void assertHold(int port, Lasts least, String when) {
    List<String> differences = new ArrayList<>();
    int sent = 0;
    for (JsonNode request : requests) {
      if (Lasts.valueOf(request.get("lasts").asString()).compareTo(least) >= 0) {
        repeat(port, request, differences);
        sent++;
      }
    }
    assertThat(sent).isGreaterThan(10);
    assertThat(differences).as(when).isEmpty();
  }

  private static void repeat(int port, JsonNode request, List<String> differences) {
    String path = request.get("path").asString();
    HttpResponse<byte[]> actual = send(port, request);
    JsonNode expected = request.path("response");
    int status = request.get("status").asInt();
    if (actual.statusCode() != status) {
      differences.add(
          "%s: %s instead of %s: %.300s"
              .formatted(path, actual.statusCode(), status, new String(actual.body(), UTF_8)));
    } else if (expected.isObject()) {
      compare(path + " ", expected, JSON.readTree(actual.body()), differences);
    } else if (expected.isString() && !expected.asString().equals(digest(actual.body()))) {
      differences.add(path + ": another value");
    }
  }

  /**
   * Does not use {@code Api}, because a stored response need not match today's OpenAPI document.
   */
  private static HttpResponse<byte[]> send(int port, JsonNode recorded) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + port + recorded.get("path").asString()))
            .method(
                recorded.get("method").asString(),
                BodyPublishers.ofString(recorded.path("body").asString("")));
    recorded.path("headers").forEachEntry((name, value) -> request.header(name, value.asString()));
    return HTTP.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
  }

  private static void compare(
      String where, JsonNode expected, JsonNode actual, List<String> differences) {
    if (expected.isObject()) {
      expected.forEachEntry(
          (name, field) -> compare(where + "." + name, field, actual.path(name), differences));
    } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
      for (int i = 0; i < expected.size(); i++) {
        compare(where + "[" + i + "]", expected.get(i), actual.get(i), differences);
      }
    } else if (!isSame(expected, actual)) {
      differences.add("%s: %.300s instead of %.300s".formatted(where, actual, expected));
    }
  }

  private static boolean isSame(JsonNode expected, JsonNode actual) {
    if (expected.isString() && expected.asString().startsWith(DIGEST) && actual.isString()) {
      return expected.asString().equals(digest(actual.asString().getBytes(UTF_8)));
    }
    return expected.isNull() ? actual.isMissingNode() : expected.equals(actual);
  }

  private static String digest(byte[] bytes) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
      return DIGEST + HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
