package io.varve.web.filter;

import io.varve.model.LimitErrors;
import io.varve.web.http.RawRequestPath;
import io.varve.web.limits.CallerRateLimits;
import io.varve.web.limits.CallerTokenBuckets;
import io.varve.web.limits.Upkeep;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Limits each caller of the API to the {@link CallerRateLimits}. A refusal has no effect on the
 * store. {@link Upkeep} requests, such as lock renewals, have an extra allowance beyond those
 * limits.
 */
@Component
public final class RateLimitFilter implements ApiFilter {
  /** Enough to renew about 3,000 locks with the default lease, but not for a runaway loop. */
  private static final long UPKEEP_PER_SECOND = 1000;

  /** A transaction up to this size is read even over a rate limit, as it may be a renewal. */
  private static final long MAX_UPKEEP_BYTES = 32 << 10;

  private final CallerTokenBuckets upkeep;
  private final CallerTokenBuckets probes;
  private final @Nullable CallerTokenBuckets requests;
  private final @Nullable CallerTokenBuckets bytes;

  RateLimitFilter(CallerRateLimits limits) {
    this.requests = rate(limits.requestsPerSecond(), limits.burst());
    this.bytes = rate(limits.bytesPerSecond(), limits.burst());
    this.probes = new CallerTokenBuckets(UPKEEP_PER_SECOND, limits.burst(), System::nanoTime);
    this.upkeep = new CallerTokenBuckets(UPKEEP_PER_SECOND, limits.burst(), System::nanoTime);
  }

  private static @Nullable CallerTokenBuckets rate(@Nullable Long perSecond, Duration burst) {
    return perSecond == null ? null : new CallerTokenBuckets(perSecond, burst, System::nanoTime);
  }

  /** Whether there is a limit. */
  boolean isEnabled() {
    return requests != null || bytes != null;
  }

  /** Counts the bytes of a request and its response. {@link CallPipeline} admits the request. */
  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    if (bytes == null || request.area() != RawRequestPath.Area.API) {
      chain.proceed(response);
    } else {
      var traffic = new BandwidthThrottle(bytes, request.caller().principal().id());
      request.decorateBody(body -> traffic.wrap(request, body));
      chain.proceed(traffic.wrap(response));
    }
  }

  /** Admits a call. For a transaction, the controller decides whether its body is upkeep. */
  void admit(ApiCall call) {
    String caller = call.caller().principal().id();
    String path = call.path();
    if (path.equals(Upkeep.CLIENT_PROBE) && probes.tryTake(caller, 1) == 0) {
      return; // waiting workers must not use up the rate of their application
    }
    Excess excess = take(caller);
    if (excess == null) {
      return;
    }
    long length = call.contentLength();
    if (path.equals("/v1/txn") && length > 0 && length <= MAX_UPKEEP_BYTES) {
      call.deferAdmission(isUpkeep -> requireUpkeep(caller, isUpkeep, excess));
    } else {
      requireUpkeep(caller, () -> Upkeep.isCall(call.method(), path), excess);
    }
  }

  /**
   * Counts a request of the caller with this id. Throws {@code TOO_MANY_REQUESTS}.
   *
   * @param isUpkeep is evaluated only if the caller is over a limit
   */
  public void admit(String caller, BooleanSupplier isUpkeep) {
    Excess excess = take(caller);
    if (excess != null) {
      requireUpkeep(caller, isUpkeep, excess);
    }
  }

  /** Counts bytes that bypass this filter. Above the rate, later requests are refused. */
  public void countBytes(String caller, long count) {
    if (bytes != null) {
      var _ = bytes.take(caller, count);
    }
  }

  /** The limit that a caller is over, and for how long. */
  private record Excess(CallerTokenBuckets rate, String unit, long waitNanos) {}

  /** Counts a request and returns null, or returns the limit that the caller has exceeded. */
  private @Nullable Excess take(String caller) {
    Excess excess = take(bytes, caller, 0, "bytes");
    return excess != null ? excess : take(requests, caller, 1, "requests");
  }

  private static @Nullable Excess take(
      @Nullable CallerTokenBuckets rate, String caller, long units, String unit) {
    long waitNanos = rate == null ? 0 : rate.tryTake(caller, units);
    return rate == null || waitNanos == 0 ? null : new Excess(rate, unit, waitNanos);
  }

  private void requireUpkeep(String caller, BooleanSupplier isUpkeep, Excess excess) {
    if (!isUpkeep.getAsBoolean() || upkeep.tryTake(caller, 1) > 0) {
      throw LimitErrors.tooManyRequests(
          "This caller is over the limit of %s %s per second. Try again later."
              .formatted(excess.rate().perSecond(), excess.unit()),
          excess.rate().perSecond(),
          TimeUnit.NANOSECONDS.toMillis(excess.waitNanos()) + 1);
    }
  }
}
