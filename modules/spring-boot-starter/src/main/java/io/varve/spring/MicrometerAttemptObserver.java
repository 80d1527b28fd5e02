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
 * Observes each attempt at a call as {@code http.client.requests}, with the tags of Spring's own
 * HTTP clients. A meter registry gets a timer from that, and a tracer gets a span and sends its
 * headers. Thread-safe.
 */
final class MicrometerAttemptObserver implements AttemptObserver {
  /** The {@code uri} tag leaves out keys, which would each get a meter. */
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
            .lowCardinalityKeyValue("client.name", uri.getHost())
            .lowCardinalityKeyValue("method", method)
            .lowCardinalityKeyValue("uri", call.find() ? call.group() : "none");
    // A meter has the same tags while it is active as when it ends.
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
}
