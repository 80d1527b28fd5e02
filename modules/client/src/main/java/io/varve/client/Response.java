package io.varve.client;

import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** A complete response of the server. */
final class Response {
  static final int SUCCESS = 200;
  private static final int REDIRECT = 300;
  private static final String CONTENT_TYPE = "Content-Type";

  private final Call call;
  private final int status;
  private final Headers headers;
  private final byte[] body;

  Response(Call call, int status, Headers headers, byte[] body) {
    this.call = call;
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  /** Returns a copy of this response that belongs to another call. */
  Response to(Call other) {
    return new Response(other, status, headers, body);
  }

  int status() {
    return status;
  }

  boolean isSuccess() {
    return isSuccess(status());
  }

  static boolean isSuccess(int status) {
    return status >= SUCCESS && status < REDIRECT;
  }

  Optional<String> header(String name) {
    return headers.first(name);
  }

  /** The id of the store that responded. */
  String storeId() {
    return header("Varve-Store-Id").orElse("");
  }

  /** The body as a value. */
  VarveValue value() {
    Optional<String> declared =
        header(CONTENT_TYPE).filter(type -> !type.equals(VarveValue.OCTET_STREAM));
    return VarveValue.wrap(body, declared.orElse(null))
        .expiringAt(header(Call.EXPIRES).map(Instant::parse).orElse(null));
  }

  /** The body, which must not be changed. */
  byte[] body() {
    return body;
  }

  /** Parses the body as JSON, and converts it with {@code reader}. */
  <T> T read(Function<JsonNode, T> reader) {
    try {
      return reader.apply(ResponseJson.parse(body));
    } catch (JacksonException | IllegalArgumentException e) {
      // The messages of these exceptions may quote the body.
      VarveException unexpected = VarveException.unexpected(status(), call.name());
      throw call.kind() == Call.Kind.KEYED
          ? new UnknownOutcomeException(call.name(), unexpected)
          : unexpected;
    }
  }

  /**
   * Returns the problem that the body describes, or a generic problem if the body describes no
   * problem.
   */
  Problem problem() {
    if (header(CONTENT_TYPE)
        .filter(type -> type.startsWith("application/problem+json"))
        .isEmpty()) {
      return unknownProblem();
    }
    try {
      return ResponseJson.problem(status(), ResponseJson.parse(body));
    } catch (JacksonException | IllegalArgumentException e) {
      return unknownProblem();
    }
  }

  private Problem unknownProblem() {
    String remedy =
        status() == HttpURLConnection.HTTP_ENTITY_TOO_LARGE
            ? " A proxy limits the size of requests. Raise its limit (client_max_body_size in"
                + " nginx), or call a node directly."
            : "";
    return Problem.of(
        status(),
        Problem.UNEXPECTED_RESPONSE,
        call.name() + " got status " + status() + "." + remedy,
        false);
  }

  /**
   * Returns the wait that the server requests with {@code Retry-After}, or zero if the server
   * requests no wait.
   */
  Duration retryAfter() {
    try {
      return header("Retry-After")
          .map(Long::parseLong)
          .map(Duration::ofSeconds)
          .orElse(Duration.ZERO);
    } catch (NumberFormatException e) {
      return Duration.ZERO;
    }
  }
}
