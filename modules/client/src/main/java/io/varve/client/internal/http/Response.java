package io.varve.client.internal.http;

import io.varve.client.FailureKind;
import io.varve.client.ForbiddenException;
import io.varve.client.UnauthenticatedException;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.VarveValue;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.ResponseJson;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** A complete response of the server. Its body must not be changed. */
@SuppressWarnings("ArrayRecordComponent") // responses are never compared
public record Response(
    Call call, int status, Function<String, Optional<String>> headers, byte[] body) {
  public static final int SUCCESS = 200;
  private static final int REDIRECT = 300;
  private static final String CONTENT_TYPE = "Content-Type";

  public boolean isSuccess() {
    return isSuccess(status);
  }

  public static boolean isSuccess(int status) {
    return status >= SUCCESS && status < REDIRECT;
  }

  public Optional<String> header(String name) {
    return headers.apply(name);
  }

  /** The id of the store that responded. */
  public String storeId() {
    return header("Varve-Store-Id").orElse("");
  }

  /** The body as a value. */
  public VarveValue value(BiFunction<byte[], @Nullable String, VarveValue> wrap) {
    Optional<String> declared =
        header(CONTENT_TYPE).filter(type -> !type.equals(VarveValue.OCTET_STREAM));
    return wrap.apply(body, declared.orElse(null))
        .expiringAt(header(Call.EXPIRES).map(Instant::parse).orElse(null));
  }

  /** Parses the body as JSON, and converts it with {@code reader}. */
  public <T extends @Nullable Object> T read(Function<JsonNode, T> reader) {
    try {
      return reader.apply(ResponseJson.parse(body));
    } catch (JacksonException | IllegalArgumentException e) {
      // The messages of these exceptions may quote the body.
      VarveException unexpected = TransportFailures.unexpected(status, call.name());
      throw call.kind() == Call.Kind.KEYED
          ? new UnknownOutcomeException(call.name(), unexpected)
          : unexpected;
    }
  }

  /** Reads the body with a {@code reader} that also needs the id of the store. */
  public <T> T readOfStore(BiFunction<JsonNode, String, T> reader) {
    return read(json -> reader.apply(json, storeId()));
  }

  /** Binds the body to a record; see {@link JsonBinding}. */
  public <T extends Record> T as(Class<T> type) {
    return read(JsonBinding.to(type));
  }

  /**
   * Returns the problem that the body describes, or a generic problem if the body describes no
   * problem.
   */
  public VarveProblem problem() {
    if (header(CONTENT_TYPE)
        .filter(type -> type.startsWith("application/problem+json"))
        .isEmpty()) {
      return unknownProblem();
    }
    try {
      return ResponseJson.problem(status, ResponseJson.parse(body));
    } catch (JacksonException | IllegalArgumentException e) {
      return unknownProblem();
    }
  }

  /** Returns the exception for the problem that this response reports. */
  public VarveException toException() {
    VarveProblem problem = problem();
    return switch (problem.status()) {
      case HttpURLConnection.HTTP_UNAUTHORIZED -> new UnauthenticatedException(problem);
      case HttpURLConnection.HTTP_FORBIDDEN -> new ForbiddenException(problem);
      default -> new VarveException(problem, FailureKind.of(problem), retryAfter(), null);
    };
  }

  private VarveProblem unknownProblem() {
    String remedy =
        status == HttpURLConnection.HTTP_ENTITY_TOO_LARGE
            ? " A proxy limits the size of requests. Raise its limit (client_max_body_size in"
                + " nginx), or call a node directly."
            : "";
    return VarveProblem.of(
        status,
        VarveProblem.UNEXPECTED_RESPONSE,
        call.name() + " got status " + status + "." + remedy,
        false);
  }

  /**
   * Returns the wait that the server requests with {@code Retry-After}, or zero if the server
   * requests no wait.
   */
  public Duration retryAfter() {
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
