package io.varve.web.filter;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.http.HttpMethod;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Counts and times requests, with the same meter names as Spring's observation but at less cost.
 * For each request, it looks up one meter and allocates nothing else.
 */
@Component
final class RequestMeters implements ApiFilter {
  private static final String NAME = "http.server.requests";
  private static final String UNKNOWN = "UNKNOWN";
  private static final int INTERNAL_ERROR = 500;
  private static final Set<String> METHODS =
      Stream.of(HttpMethod.values()).map(HttpMethod::name).collect(Collectors.toUnmodifiableSet());

  private final MeterRegistry registry;
  private final Map<MeterKey, Timer> timers = new ConcurrentHashMap<>();
  private final AtomicInteger active = new AtomicInteger();

  /** The tags of a meter. There are few combinations, since clients cannot choose their values. */
  private record MeterKey(String method, String uri, int status) {}

  RequestMeters(MeterRegistry registry) {
    this.registry = registry;
    Gauge.builder(NAME + ".active", active, AtomicInteger::get)
        .description("Requests that are in progress")
        .register(registry);
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    active.incrementAndGet();
    long started = System.nanoTime();
    int status = INTERNAL_ERROR;
    try {
      chain.proceed(response);
      status = response.getStatus();
    } finally {
      active.decrementAndGet();
      timers
          .computeIfAbsent(meterKey(request, status), this::timer)
          .record(System.nanoTime() - started, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * Returns the tags of a request. Unknown methods and paths share one value, because clients could
   * send any number of them.
   */
  private static MeterKey meterKey(HttpServletRequest request, int status) {
    String method = request.getMethod();
    Object pattern = request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE);
    return new MeterKey(
        METHODS.contains(method) ? method : UNKNOWN,
        pattern == null ? UNKNOWN : pattern.toString(),
        status);
  }

  private Timer timer(MeterKey kind) {
    return Timer.builder(NAME)
        .description("Requests, by method, path and status")
        .tag("method", kind.method())
        .tag("uri", kind.uri())
        .tag("status", Integer.toString(kind.status()))
        .register(registry);
  }
}
