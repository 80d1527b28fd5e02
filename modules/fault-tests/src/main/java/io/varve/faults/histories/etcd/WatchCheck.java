package io.varve.faults.histories.etcd;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.varve.etcd.api.Event;
import io.varve.faults.histories.etcd.EtcdHistory.Delivery;
import io.varve.faults.histories.etcd.EtcdHistory.Watch;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a client could resume a watch after any of its responses, without a gap or a repeat.
 * It would resume after the last event, or after the header of a response without events. So each
 * response must have exactly the events between the previous such position and its own.
 *
 * <p>The events of one revision have the same order in all watches, or key order. A node that has
 * installed a snapshot rebuilds earlier events from its history, and delivers them in key order;
 * see "Differences from etcd" in {@code docs/etcd.md}.
 */
final class WatchCheck {
  private static final Comparator<Event> KEY_ORDER =
      comparing(event -> event.getKv().getKey(), ByteString.unsignedLexicographicalComparator());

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
      if (!matches(expected, events)) {
        String fact =
            "has the events %s up to revision %s, but the committed events are %s"
                .formatted(describe(events), last, describe(expected));
        String kind = events.size() < expected.size() ? "watch-gap" : "watch-events";
        return violation(kind, watch, position, fact);
      }
      position = Math.max(position, last);
    }
    return Optional.empty();
  }

  static List<Event> inKeyOrder(List<Event> events) {
    return events.stream().sorted(KEY_ORDER).toList();
  }

  private static boolean matches(List<Event> expected, List<Event> events) {
    if (expected.size() != events.size()) {
      return false;
    }
    Map<Long, List<Event>> revisions =
        expected.stream()
            .collect(groupingBy(event -> event.getKv().getModRevision(), TreeMap::new, toList()));
    int offset = 0;
    for (List<Event> committed : revisions.values()) {
      List<Event> delivered = events.subList(offset, offset + committed.size());
      if (!delivered.equals(committed) && !delivered.equals(inKeyOrder(committed))) {
        return false;
      }
      offset += committed.size();
    }
    return true;
  }

  private static List<String> describe(List<Event> events) {
    return events.stream()
        .map(TextFormat.printer().emittingSingleLine(true)::printToString)
        .toList();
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
