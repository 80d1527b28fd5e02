package io.varve.faults.histories.etcd;

import io.varve.etcd.api.Event;
import io.varve.faults.histories.etcd.EtcdHistory.Delivery;
import io.varve.faults.histories.etcd.EtcdHistory.LeaseEnd;
import io.varve.faults.histories.etcd.EtcdHistory.Renewal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that no lease ends early. A holder may count on the TTL from the moment at which it sent
 * an acknowledged grant or keep-alive. Until then no client may see the lease or its keys gone.
 * Clients revoke no lease and delete no key of one, and they share the clock of the servers.
 */
final class LeaseCheck {
  private LeaseCheck() {}

  static List<String> check(EtcdHistory history) {
    Map<Long, Long> endNanos = new HashMap<>();
    for (LeaseEnd end : history.all(LeaseEnd.class)) {
      endNanos.merge(end.lease(), end.receivedNanos(), Math::min);
    }
    for (Delivery delivery : history.deliveries()) {
      for (Event event : delivery.response().getEventsList()) {
        if (event.getType() == Event.EventType.DELETE) {
          endNanos.merge(event.getPrevKv().getLease(), delivery.receivedNanos(), Math::min);
        }
      }
    }
    Map<Long, Long> earlyNanos = new TreeMap<>();
    for (Renewal renewal : history.all(Renewal.class)) {
      Long end = endNanos.get(renewal.lease());
      long promised = renewal.sentNanos() + renewal.ttl().toNanos();
      if (end != null && end < promised) {
        earlyNanos.merge(renewal.lease(), promised - end, Math::max);
      }
    }
    return earlyNanos.entrySet().stream()
        .map(
            early ->
                "early-expiry: Lease %s ended %s ms before its TTL had passed."
                    .formatted(early.getKey(), Duration.ofNanos(early.getValue()).toMillis()))
        .toList();
  }
}
