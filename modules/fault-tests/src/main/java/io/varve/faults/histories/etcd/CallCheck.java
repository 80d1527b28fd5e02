package io.varve.faults.histories.etcd;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.TxnResponse;
import io.varve.faults.histories.etcd.EtcdHistory.Call;
import io.varve.faults.histories.etcd.EtcdHistory.Delivery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that the calls are strictly serializable, with the revisions as the serial order. It
 * executes the calls in that order on an {@link EtcdModel}, which must give every response and
 * every event. The order must also respect real time.
 *
 * <p>The value of a put names its call, so the events settle the unknown outcomes.
 */
final class CallCheck {
  private final Map<ByteString, Call> writers = new HashMap<>();
  private final NavigableMap<Long, EtcdModel> states = new TreeMap<>(Map.of(0L, new EtcdModel()));

  /** The highest revision that any client had seen, by time. */
  private final NavigableMap<Long, Long> seen = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

  private final List<String> violations = new ArrayList<>();

  private CallCheck(EtcdHistory history) {
    for (Call call : history.all(Call.class)) {
      call.request().getSuccessList().stream()
          .filter(RequestOp::hasRequestPut)
          .forEach(operation -> writers.put(operation.getRequestPut().getValue(), call));
      if (call.response() != null) {
        seen.merge(call.endedNanos(), call.response().getHeader().getRevision(), Math::max);
      }
    }
    for (Delivery delivery : history.deliveries()) {
      for (Event event : delivery.response().getEventsList()) {
        seen.merge(delivery.receivedNanos(), event.getKv().getModRevision(), Math::max);
      }
    }
    long highest = 0;
    for (Map.Entry<Long, Long> entry : seen.entrySet()) {
      highest = Math.max(highest, entry.getValue());
      entry.setValue(highest);
    }
  }

  static List<String> check(EtcdHistory history, NavigableMap<Long, List<Event>> commits) {
    CallCheck check = new CallCheck(history);
    commits.forEach(check::replay);
    for (Call call : history.all(Call.class)) {
      if (call.response() != null) {
        check.checkResponse(call, call.response(), commits);
      }
    }
    return check.violations;
  }

  private void replay(long revision, List<Event> events) {
    EtcdModel before = stateAt(revision - 1);
    Event put = events.stream().filter(CallCheck::isPut).findFirst().orElse(null);
    Call writer = put == null ? null : writers.remove(put.getKv().getValue());
    states.put(revision, before.after(events));
    if (put != null && writer == null) {
      report("unexplained-commit", revision, "puts a value that no call has put, or repeats one");
      return;
    }
    List<Event> expected =
        writer == null
            ? before.expire(events, revision)
            : before.execute(writer.request(), revision).events();
    if (!Set.copyOf(expected).equals(Set.copyOf(events)) || expected.size() != events.size()) {
      report("wrong-commit", revision, "has other events than its call or an expiry makes");
    }
    if (writer != null) {
      checkRealTime(writer, revision - 1);
      if (writer.response() != null
          && (!writer.response().getSucceeded()
              || writer.response().getHeader().getRevision() != revision)) {
        report("unexplained-commit", revision, "is of a call that got another outcome");
      }
    }
  }

  private static boolean isPut(Event event) {
    return event.getType() == Event.EventType.PUT;
  }

  private void checkResponse(Call call, TxnResponse response, Map<Long, List<Event>> commits) {
    long revision = response.getHeader().getRevision();
    boolean wrote = response.getResponsesList().stream().anyMatch(each -> each.hasResponsePut());
    long read = wrote ? revision - 1 : revision;
    EtcdModel.Result expected = stateAt(read).execute(call.request(), revision);
    if (!expected.response().equals(EtcdModel.withoutHeaders(response))) {
      report("wrong-response", revision, "does not give the response that a call got with it");
    } else if (!commits.getOrDefault(revision, List.of()).containsAll(expected.events())) {
      report("lost-commit", revision, "was acknowledged, but no watch got its events");
    }
    if (!wrote) {
      checkRealTime(call, read);
    }
  }

  private void checkRealTime(Call call, long read) {
    long known = Objects.requireNonNull(seen.lowerEntry(call.sentNanos())).getValue();
    if (read < known) {
      report("stale-revision", read, "was read by a call sent after a client had seen " + known);
    }
  }

  private EtcdModel stateAt(long revision) {
    return Objects.requireNonNull(states.floorEntry(revision)).getValue();
  }

  private void report(String kind, long revision, String fact) {
    violations.add(kind + ": Revision " + revision + " " + fact + ".");
  }
}
