package io.varve.client;

import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.json.ResponseJson;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Caches the longest transaction timeout that the server allows. Thread-safe. */
final class TimeoutLimitCache {
  /** How long the cached value is used, because a server can restart with a different limit. */
  private static final Duration KEEP = Duration.ofSeconds(10);

  private record Known(Duration timeout, long readNanos) {}

  private volatile @Nullable Known known;

  Duration get(HttpTransport transport) {
    long nowNanos = transport.runtime().nanoTime().getAsLong();
    Known last = known;
    if (last == null || nowNanos - last.readNanos() > KEEP.toNanos()) {
      Duration timeout =
          transport
              .get("/v1/limits")
              .read(limits -> Duration.parse(ResponseJson.text(limits, "transactionMaxTimeout")));
      last = new Known(timeout, nowNanos);
      known = last;
    }
    return last.timeout();
  }
}
