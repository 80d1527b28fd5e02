package io.varve.faults.histories.etcd;

import static java.util.stream.Collectors.groupingBy;

import io.varve.etcd.api.Event;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.etcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The observations of all clients in a range of keys that was empty at first. Times are those of
 * {@link System#nanoTime}. Any thread may add to it.
 */
public final class EtcdHistory {
  /** What a client has seen. */
  public sealed interface Observation {}

  /**
   * A call of the service KV, in the form of a transaction.
   *
   * @param request if it writes, it puts a value that no other call puts
   * @param response null if the outcome is unknown
   */
  public record Call(
      TxnRequest request, long sentNanos, long endedNanos, @Nullable TxnResponse response)
      implements Observation {}

  /** A response with events, or one that reports progress. */
  public record Delivery(WatchResponse response, long receivedNanos) {}

  /** A watch with {@code prev_kv} from the beginning of the history, over all its connections. */
  public record Watch(String name, String prefix, List<Delivery> deliveries)
      implements Observation {}

  /** A grant or a keep-alive that was acknowledged. */
  public record Renewal(long lease, long sentNanos, Duration ttl) implements Observation {}

  /** A response that says that a lease does not exist. */
  public record LeaseEnd(long lease, long receivedNanos) implements Observation {}

  private final Queue<Observation> observations = new ConcurrentLinkedQueue<>();

  public void add(Observation observation) {
    observations.add(observation);
  }

  <T extends Observation> List<T> all(Class<T> kind) {
    return observations.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /**
   * Returns the violations, each of which begins with its kind. Call it when all clients have
   * ended, and a watch of the whole range has passed the revision of every response.
   */
  public List<String> check() {
    NavigableMap<Long, List<Event>> commits = commits();
    List<String> violations = new ArrayList<>(CallCheck.check(this, commits));
    all(Watch.class).forEach(watch -> WatchCheck.check(watch, commits).ifPresent(violations::add));
    violations.addAll(LeaseCheck.check(this));
    return violations;
  }

  /**
   * Returns the events of each revision that any watch got. {@link CallCheck} derives the same
   * events from the calls, so an error that all watches share is found too.
   */
  private NavigableMap<Long, List<Event>> commits() {
    NavigableMap<Long, List<Event>> commits = new TreeMap<>();
    for (Delivery delivery : deliveries()) {
      delivery.response.getEventsList().stream()
          .collect(groupingBy(event -> event.getKv().getModRevision()))
          .forEach((revision, events) -> commits.merge(revision, events, EtcdHistory::moreExact));
    }
    return commits;
  }

  /** Prefers the complete events of a revision, and then the events in the order of operations. */
  private static List<Event> moreExact(List<Event> known, List<Event> other) {
    return known.size() < other.size() || known.equals(WatchCheck.inKeyOrder(other))
        ? other
        : known;
  }

  List<Delivery> deliveries() {
    return all(Watch.class).stream().flatMap(watch -> watch.deliveries.stream()).toList();
  }
}
