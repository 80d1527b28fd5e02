package io.varve.web.filter;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.model.LimitErrors;
import io.varve.web.http.RawRequestPath;
import io.varve.web.limits.CallerRateLimits;
import io.varve.web.limits.CallerTokenBuckets;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Limits each caller of the API to the {@link CallerRateLimits}. A refusal comes before the body is
 * read, so it has no effect on the store.
 */
@Component
public final class RateLimitFilter implements ApiFilter {
  private final @Nullable CallerTokenBuckets requests;
  private final @Nullable CallerTokenBuckets bytes;
  private final Counter overRequests;
  private final Counter overBytes;

  RateLimitFilter(CallerRateLimits limits, MeterRegistry registry) {
    this.requests = rate(limits.requestsPerSecond(), limits.burst());
    this.bytes = rate(limits.bytesPerSecond(), limits.burst());
    this.overRequests = counter("requests", registry);
    this.overBytes = counter("bytes", registry);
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

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    if (request.area() != RawRequestPath.Area.API) {
      chain.proceed(response);
      return;
    }
    String caller = request.caller().principal().id();
    admit(caller);
    if (bytes == null) {
      chain.proceed(response);
    } else {
      var traffic = new BandwidthThrottle(bytes, caller);
      request.decorateBody(body -> traffic.wrap(request, body));
      chain.proceed(traffic.wrap(response));
    }
  }

  /** Counts a request of the caller with this id. Throws {@code TOO_MANY_REQUESTS}. */
  public void admit(String caller) {
    require(bytes, caller, 0, overBytes);
    require(requests, caller, 1, overRequests);
  }

  /** Counts bytes that have not passed this filter. Beyond the rate, later requests are refused. */
  public void countBytes(String caller, long count) {
    if (bytes != null) {
      var _ = bytes.take(caller, count);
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
