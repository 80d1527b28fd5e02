package io.varve.model.capacity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a port available for new connections, by closing connections that exceed a share of the
 * port's limit. The port calls {@link #closeExcess} every {@link #INTERVAL}, on one thread at a
 * time.
 *
 * <p>A <em>stranger</em> is a connection without an authenticated caller. This class closes the
 * oldest strangers instead of refusing new connections, because a legitimate caller may come from
 * the same address as an attacker, and needs only a moment to authenticate.
 */
public final class ConnectionShares {
  /** The time between two checks. */
  public static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Logger log = LoggerFactory.getLogger(ConnectionShares.class);

  /** The time that every connection gets to authenticate. */
  private static final long GRACE_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * The time after which an unauthenticated connection is closed. Probes and browsers then connect
   * again.
   */
  private static final long DEADLINE_NANOS = Duration.ofMinutes(2).toNanos();

  /**
   * The unauthenticated connections from one address may use the port's connection limit divided by
   * this number.
   */
  private static final int PARTS_PER_ADDRESS = 8;

  private static final long LOG_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private final String port;
  private final LongSupplier nanoTime;
  private long nextLogNanos;

  /**
   * An open connection.
   *
   * @param address the address of the client, without its port
   * @param callerId the caller of its latest request; null for a stranger, and empty where
   *     authentication is off
   * @param sinceNanos when it was opened, or has become a stranger
   * @param close closes it, without waiting
   */
  public record Connection(
      String address, @Nullable String callerId, long sinceNanos, Runnable close) {}

  /** {@code port} names the port in the log. */
  public ConnectionShares(String port, LongSupplier nanoTime) {
    this.port = port;
    this.nanoTime = nanoTime;
    this.nextLogNanos = nanoTime.getAsLong();
  }

  /** Closes the connections that are overdue or exceed a share of {@code maxConnections}. */
  public void closeExcess(List<Connection> open, int maxConnections) {
    long nowNanos = nanoTime.getAsLong();
    Map<Boolean, List<Connection>> byIsStranger =
        open.stream()
            .sorted(Comparator.comparingLong(each -> nowNanos - each.sinceNanos()))
            .collect(Collectors.partitioningBy(each -> each.callerId() == null));
    int known = trimCallers(byIsStranger.getOrDefault(false, List.of()), maxConnections);
    Map<String, Integer> byAddress = new HashMap<>();
    int strangers = 0;
    for (Connection stranger : byIsStranger.getOrDefault(true, List.of())) {
      long ageNanos = nowNanos - stranger.sinceNanos();
      boolean isExcess =
          byAddress.merge(stranger.address(), 1, Integer::sum) > maxConnections / PARTS_PER_ADDRESS
              || ++strangers > (maxConnections - known) / 2;
      if (isExcess && ageNanos > GRACE_NANOS) {
        close(stranger, "without authentication from " + stranger.address());
      } else if (ageNanos > DEADLINE_NANOS) {
        stranger.close().run();
      }
    }
  }

  /**
   * Closes the newest connections of callers that exceed their share. Returns how many connections
   * are left.
   */
  private int trimCallers(List<Connection> newestFirst, int maxConnections) {
    int used = newestFirst.size();
    if (CallerShare.allows(false, used, maxConnections, newestFirst::size)) {
      return used;
    }
    List<List<Connection>> largestFirst =
        new ArrayList<>(
            newestFirst.stream()
                .filter(each -> !"".equals(each.callerId()))
                .collect(Collectors.groupingBy(each -> String.valueOf(each.callerId())))
                .values());
    largestFirst.sort(Comparator.comparingInt(each -> -each.size()));
    for (List<Connection> ofCaller : largestFirst) {
      for (int closed = 0; closed < ofCaller.size(); closed++, used--) {
        int others = ofCaller.size() - closed - 1;
        if (CallerShare.allows(false, used - 1, maxConnections, () -> others)) {
          break;
        }
        close(ofCaller.get(closed), "of " + ofCaller.get(closed).callerId());
      }
    }
    return used;
  }

  private void close(Connection excess, String whose) {
    excess.close().run();
    if (nanoTime.getAsLong() - nextLogNanos >= 0) {
      nextLogNanos = nanoTime.getAsLong() + LOG_PAUSE_NANOS;
      log.warn(
          "Closing connections {} to {}, because they exceed their share. Check that client.",
          whose,
          port);
    }
  }
}
