package io.varve.web.filter;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.model.LimitErrors;
import io.varve.model.StoreException;
import io.varve.web.auth.Caller;
import io.varve.web.http.RawRequestPath;
import io.varve.web.limits.CallerRateLimits;
import io.varve.web.limits.CallerTokenBuckets;
import io.varve.web.problem.ProblemWriter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Limits each caller of the API to the {@link CallerRateLimits}. A refusal comes before the body is
 * read, so it has no effect on the store. Not a {@code Filter}, which Spring Boot would register
 * again.
 */
@Component
final class RateLimitFilter {
  private final @Nullable CallerTokenBuckets requests;
  private final @Nullable CallerTokenBuckets bytes;
  private final Counter overRequests;
  private final Counter overBytes;
  private final ProblemWriter problems;

  RateLimitFilter(CallerRateLimits limits, ProblemWriter problems, MeterRegistry registry) {
    this.requests = rate(limits.requestsPerSecond(), limits.burst());
    this.bytes = rate(limits.bytesPerSecond(), limits.burst());
    this.overRequests = counter("requests", registry);
    this.overBytes = counter("bytes", registry);
    this.problems = problems;
  }

  private static @Nullable CallerTokenBuckets rate(@Nullable Long perSecond, Duration burst) {
    return perSecond == null ? null : new CallerTokenBuckets(perSecond, burst, System::nanoTime);
  }

  private static Counter counter(String limit, MeterRegistry registry) {
    return Counter.builder("varve.requests.throttled")
        .tag("type", limit)
        .description("Requests refused because their caller was over a rate, by limit")
        .register(registry);
  }

  /** Whether there is a limit. */
  boolean isEnabled() {
    return requests != null || bytes != null;
  }

  void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    var httpRequest = (HttpServletRequest) request;
    var httpResponse = (HttpServletResponse) response;
    if (RawRequestPath.area(httpRequest) != RawRequestPath.Area.API) {
      chain.doFilter(request, response);
      return;
    }
    String caller = Caller.of(httpRequest).principal().id();
    try {
      require(bytes, caller, 0, overBytes);
      require(requests, caller, 1, overRequests);
    } catch (StoreException e) {
      problems.reject(httpRequest, httpResponse, e);
      return;
    }
    if (bytes == null) {
      chain.doFilter(request, response);
    } else {
      var traffic = new BandwidthThrottle(bytes, caller);
      chain.doFilter(traffic.wrap(httpRequest), traffic.wrap(httpResponse));
    }
  }

  private static void require(
      @Nullable CallerTokenBuckets rate, String caller, long units, Counter over) {
    if (rate == null) {
      return;
    }
    long waitNanos = rate.tryTake(caller, units);
    if (waitNanos > 0) {
      over.increment();
      throw LimitErrors.tooManyRequests(
          "This caller is over the limit of %s %s per second. Try again later."
              .formatted(rate.perSecond(), over.getId().getTag("type")),
          rate.perSecond(),
          TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1);
    }
  }
}
