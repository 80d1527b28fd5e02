package io.varve.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import io.varve.client.AttemptObserver;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records each attempt at a call as the observation {@code http.client.requests}, with the same
 * tags as Spring's own HTTP clients. From this observation, a meter registry creates a timer, and a
 * tracer creates a span and adds the trace headers. Thread-safe.
 */
final class MicrometerAttemptObserver implements AttemptObserver {
  /**
   * Matches the part of a path that is used for the {@code uri} tag. The tag omits keys, because
   * each key would otherwise get its own meter.
   */
  private static final Pattern CALL = Pattern.compile("/v1/[^/]+");

  private static final List<String> OUTCOMES =
      List.of("UNKNOWN", "INFORMATIONAL", "SUCCESS", "REDIRECTION", "CLIENT_ERROR", "SERVER_ERROR");

  private final ObservationRegistry registry;

  MicrometerAttemptObserver(ObservationRegistry registry) {
    this.registry = registry;
  }

  @Override
  public Started start(String method, URI uri, BiConsumer<String, String> headers) {
    var context =
        new SenderContext<URI>((unused, name, value) -> headers.accept(name, value), Kind.CLIENT);
    context.setCarrier(uri);
    context.setRemoteServiceName("varve");
    Matcher call = CALL.matcher(uri.getRawPath());
    Observation observation =
        Observation.createNotStarted("http.client.requests", () -> context, registry)
            .contextualName("http " + method.toLowerCase(Locale.ROOT))
            .lowCardinalityKeyValue("client.name", hostOf(uri))
            .lowCardinalityKeyValue("method", method)
            .lowCardinalityKeyValue("uri", call.find() ? call.group() : "none");
    // All tags are set from the start, because a meter must have the same tags while it is active
    // as when it ends.
    return new Running(tagged(observation, "CLIENT_ERROR", "UNKNOWN", "none").start());
  }

  private static Observation tagged(
      Observation observation, String status, String outcome, String exception) {
    return observation
        .lowCardinalityKeyValue("status", status)
        .lowCardinalityKeyValue("outcome", outcome)
        .lowCardinalityKeyValue("exception", exception);
  }

  private record Running(Observation observation) implements Started {
    @Override
    public void responded(int status) {
      String outcome = OUTCOMES.get(status / 100 < OUTCOMES.size() ? status / 100 : 0);
      tagged(observation, Integer.toString(status), outcome, "none").stop();
    }

    @Override
    public void failed(Throwable reason) {
      tagged(observation, "IO_ERROR", "UNKNOWN", reason.getClass().getSimpleName())
          .error(reason)
          .stop();
    }
  }

  /** {@link URI#getHost} has no result for a name with an underscore. */
  private static String hostOf(URI uri) {
    return uri.getHost() == null ? uri.getAuthority().replaceFirst(":\\d*$", "") : uri.getHost();
  }
}
