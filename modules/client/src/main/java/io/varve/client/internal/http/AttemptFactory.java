package io.varve.client.internal.http;

import io.varve.client.AttemptObserver;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates the attempts at a call. It adds the token and the application's headers to each attempt,
 * and reports each attempt to the observer. Thread-safe.
 */
record AttemptFactory(ClientSettings settings) {
  private static final Pattern NAME = Pattern.compile("[-!#$%&'*+.^_`|~0-9A-Za-z]+");

  /** Headers that describe the connection or the body. */
  private static final Set<String> RESERVED =
      Set.of("connection", "content-length", "expect", "host", "transfer-encoding", "upgrade");

  /** The trace headers. Because they differ from call to call, each frame carries its own. */
  private static final Set<String> OF_A_TRACE =
      Set.of("traceparent", "tracestate", "baggage", "b3");

  /**
   * Creates an attempt. Throws {@link VarveException} if no token is available, or if the
   * application's headers are invalid. A failure of their supplier is retryable, because the
   * supplier may be unavailable only temporarily.
   */
  Attempt create(Call call, String node) {
    Map<String, String> given;
    try {
      given = settings.headers().get();
    } catch (RuntimeException e) {
      throw noHeaders("the supplier of additional headers threw an exception.", e);
    }
    Headers credentials = Headers.NONE;
    Headers trace = Headers.NONE;
    try {
      for (Map.Entry<String, String> header : given.entrySet()) {
        String name = checked(header.getKey()).toLowerCase(Locale.ROOT);
        if (OF_A_TRACE.contains(name) || name.startsWith("x-b3-") || name.startsWith("varve-")) {
          trace = trace.with(header.getKey(), header.getValue());
        } else {
          credentials = credentials.with(header.getKey(), header.getValue());
        }
      }
    } catch (RuntimeException e) { // the message of e may quote a header
      throw noHeaders("an additional header has a name or a value that is not allowed.", null);
    }
    BearerToken token = settings.token();
    if (token != null) {
      credentials = credentials.with("Authorization", token.header());
    }
    return new Attempt(call, node, credentials, trace.with(call.headers()));
  }

  private static String checked(String name) {
    if (!NAME.matcher(name).matches() || RESERVED.contains(name.toLowerCase(Locale.ROOT))) {
      throw new IllegalArgumentException("An application cannot set this header.");
    }
    return name;
  }

  private static VarveException noHeaders(String why, @Nullable RuntimeException cause) {
    return TransportFailures.retryable(VarveProblem.NO_HEADERS, "Nothing was sent: " + why, cause);
  }

  /**
   * Sends an attempt with {@code send}, and reports the attempt to the application's observer, if
   * an observer is set.
   */
  <T> T observe(Attempt attempt, Function<Attempt, T> send, ToIntFunction<T> status) {
    AttemptObserver observer = settings.observer();
    if (observer == null) {
      return send.apply(attempt);
    }
    var added = new AtomicReference<>(Headers.NONE);
    AttemptObserver.Started observation =
        observer.start(
            attempt.call().method(),
            URI.create(attempt.node() + attempt.call().target()),
            (name, value) -> added.updateAndGet(headers -> headers.with(checked(name), value)));
    T response;
    try {
      response = send.apply(attempt.with(Objects.requireNonNull(added.get())));
    } catch (RuntimeException | Error e) {
      observation.failed(e);
      throw e;
    }
    observation.responded(status.applyAsInt(response));
    return response;
  }
}
