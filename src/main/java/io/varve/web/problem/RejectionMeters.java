package io.varve.web.problem;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.model.api.ErrorCode;
import io.varve.web.http.HttpStatuses;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.springframework.stereotype.Component;

/**
 * Counts requests that were refused for a reason other than their content: lack of capacity, an
 * unavailable store, a missing token, or a missing permission.
 */
@Component
final class RejectionMeters {
  private final Map<ErrorCode, Counter> counters = new EnumMap<>(ErrorCode.class);

  RejectionMeters(MeterRegistry registry) {
    for (ErrorCode code : ErrorCode.values()) {
      if (isRejection(code)) {
        counters.put(code, counter(code, registry));
      }
    }
  }

  /** Whether the same request may succeed at another time or for another caller. */
  private static boolean isRejection(ErrorCode code) {
    if (code == ErrorCode.RANGE_IS_MIRRORED
        || code == ErrorCode.RANGE_IS_RESERVED
        || code == ErrorCode.STORE_LOCKED) {
      return false; // refused for all callers; never sent to a client
    }
    if (code == ErrorCode.BACKUP_UNAVAILABLE) {
      return false; // the bucket has failed, not this service
    }
    return switch (HttpStatuses.of(code)) {
      case UNAUTHORIZED, FORBIDDEN, TOO_MANY_REQUESTS, SERVICE_UNAVAILABLE, INSUFFICIENT_STORAGE ->
          true;
      default -> false;
    };
  }

  private static Counter counter(ErrorCode code, MeterRegistry registry) {
    return Counter.builder("varve.requests.rejected")
        .tag("reason", code.name().toLowerCase(Locale.ROOT))
        .description("Requests rejected with 401, 403, 429, 503 or 507, by error code")
        .register(registry);
  }

  /** Counts an error that is sent to a client, if it is a rejection. */
  void record(ErrorCode code) {
    Counter counter = counters.get(code);
    if (counter != null) {
      counter.increment();
    }
  }
}
