package io.varve.faults.histories.etcd;

import io.varve.etcd.api.Event;
import io.varve.faults.histories.etcd.EtcdHistory.Delivery;
import io.varve.faults.histories.etcd.EtcdHistory.Watch;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Checks that a client could resume a watch after any of its responses, without a gap or a repeat.
 * It would resume after the last event, or after the header of a response without events. So each
 * response must have exactly the events between the previous such position and its own.
 */
final class WatchCheck {
  private WatchCheck() {}

  /** Returns the first violation; later ones would only follow from it. */
  static Optional<String> check(Watch watch, NavigableMap<Long, List<Event>> commits) {
    long position = 0;
    for (Delivery delivery : watch.deliveries()) {
      List<Event> events = delivery.response().getEventsList();
      long header = delivery.response().getHeader().getRevision();
      long first = events.isEmpty() ? header + 1 : events.getFirst().getKv().getModRevision();
      long last = events.isEmpty() ? header : events.getLast().getKv().getModRevision();
      // Progress may go back over revisions without events; a client that resumes sees no repeat.
      if (first <= position
          && (!events.isEmpty() || !between(header, position, watch, commits).isEmpty())) {
        return violation("watch-repeat", watch, position, "goes back to revision " + first);
      }
      List<Event> expected = between(position, Math.max(position, last), watch, commits);
      if (!expected.equals(events)) {
        String fact =
            "has %s events up to revision %s, which are not the %s committed ones"
                .formatted(events.size(), last, expected.size());
        String kind = events.size() < expected.size() ? "watch-gap" : "watch-events";
        return violation(kind, watch, position, fact);
      }
      position = Math.max(position, last);
    }
    return Optional.empty();
  }

  private static List<Event> between(
      long after, long last, Watch watch, NavigableMap<Long, List<Event>> commits) {
    return commits.subMap(after, false, last, true).values().stream()
        .flatMap(List::stream)
        .filter(event -> event.getKv().getKey().toStringUtf8().startsWith(watch.prefix()))
        .toList();
  }

  private static Optional<String> violation(String kind, Watch watch, long position, String fact) {
    return Optional.of(
        "%s: The response to %s after revision %s %s."
            .formatted(kind, watch.name(), position, fact));
  }
}
