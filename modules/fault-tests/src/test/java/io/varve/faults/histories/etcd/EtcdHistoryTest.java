package io.varve.faults.histories.etcd;

import static io.varve.faults.histories.etcd.EtcdCalls.get;
import static io.varve.faults.histories.etcd.EtcdCalls.txn;
import static io.varve.faults.histories.etcd.EtcdCalls.unchanged;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.etcd.api.Event;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.etcd.api.WatchResponse;
import io.varve.faults.histories.etcd.EtcdHistory.Call;
import io.varve.faults.histories.etcd.EtcdHistory.Delivery;
import io.varve.faults.histories.etcd.EtcdHistory.LeaseEnd;
import io.varve.faults.histories.etcd.EtcdHistory.Renewal;
import io.varve.faults.histories.etcd.EtcdHistory.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adds one error at a time to a correct history, which each check must find. */
final class EtcdHistoryTest {
  private static final long LEASE = 7;

  private final EtcdCalls calls = new EtcdCalls();
  private final EtcdHistory history = new EtcdHistory();
  private final List<Delivery> watched = new ArrayList<>();
  private EtcdModel state = new EtcdModel();
  private EtcdModel atTen = state;
  private long now;

  /** Revisions 10 and 20 put a key, and 30 puts two keys with a lease. */
  @BeforeEach
  void recordCorrectHistory() {
    history.add(new Watch("the watch", "", watched));
    commit(txn(calls.put("a", 0)), 10);
    atTen = state;
    commit(txn(calls.put("a", 0)).addCompare(unchanged("a", 10)), 20);
    history.add(new Renewal(LEASE, now, Duration.ofNanos(100)));
    commit(txn(calls.put("b", LEASE), calls.put("c", LEASE)), 30);
  }

  private void commit(TxnRequest.Builder request, long revision) {
    deliver(respond(request, state, revision));
  }

  /** Records a call that is executed on {@code read}, and returns its events. */
  private List<Event> respond(TxnRequest.Builder request, EtcdModel read, long revision) {
    EtcdModel.Result result = read.execute(request.build(), revision);
    TxnResponse response = result.response().toBuilder().setHeader(header(revision)).build();
    history.add(new Call(request.build(), ++now, ++now, response));
    return result.events();
  }

  private void deliver(List<Event> events) {
    state = state.after(events);
    watched.add(delivery(events));
  }

  private Delivery delivery(List<Event> events) {
    return new Delivery(WatchResponse.newBuilder().addAllEvents(events).build(), ++now);
  }

  private Delivery progress(long revision) {
    return new Delivery(WatchResponse.newBuilder().setHeader(header(revision)).build(), ++now);
  }

  private static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private List<Event> leasedKeys() {
    return watched.get(2).response().getEventsList();
  }

  private void watch(Delivery... deliveries) {
    history.add(new Watch("another watch", "", List.of(deliveries)));
  }

  private void assertViolations(String... kinds) {
    assertThat(history.check())
        .map(violation -> violation.substring(0, violation.indexOf(':')))
        .containsExactly(kinds);
  }

  @Test
  void correctHistory_withUnknownOutcomesProgressAndExpiry_passes() {
    TxnRequest committed = txn(calls.put("a", 0)).build();
    history.add(new Call(committed, ++now, ++now, null));
    history.add(new Call(txn(calls.put("a", 0)).build(), ++now, ++now, null));
    deliver(state.execute(committed, 40).events());
    respond(txn(get("a")), state, 45);
    watch(watched.get(0), progress(19), progress(12), watched.get(1));
    now += 100;
    deliver(state.expire(leasedKeys(), 50));
    assertViolations();
  }

  @Test
  void staleRead_isFound_withItsOwnRevision() {
    respond(txn(get("a")), atTen, 10);
    assertViolations("stale-revision");
  }

  @Test
  void staleRead_isFound_withACurrentRevision() {
    respond(txn(get("a")), atTen, 30);
    assertViolations("wrong-response");
  }

  @Test
  void writeBelowAnAcknowledgedRevision_isFound() {
    respond(txn(get("a")), state, 50);
    commit(txn(calls.put("a", 0)), 40);
    assertViolations("stale-revision", "wrong-response");
  }

  @Test
  void lostWrite_isFound() {
    respond(txn(calls.put("a", 0)), state, 40);
    assertViolations("lost-commit");
  }

  @Test
  void lostUpdate_isFound() {
    deliver(respond(txn(calls.put("a", 0)).addCompare(unchanged("a", 10)), atTen, 40));
    assertViolations("wrong-commit", "wrong-response");
  }

  @Test
  void writeThatIsAppliedTwice_isFound() {
    TxnRequest.Builder put = txn(calls.put("a", 0));
    commit(put, 40);
    deliver(state.execute(put.build(), 50).events());
    assertViolations("unexplained-commit");
  }

  @Test
  void gapInAWatch_isFound() {
    watch(watched.get(0), watched.get(2));
    assertViolations("watch-gap");
  }

  @Test
  void repeatInAWatch_isFound() {
    watch(watched.get(0), watched.get(1), watched.get(1));
    assertViolations("watch-repeat");
  }

  @Test
  void progressAheadOfEvents_isFound() {
    watch(watched.get(0), progress(20), watched.get(1));
    assertViolations("watch-gap");
  }

  @Test
  void progressBehindEvents_isFound() {
    watch(watched.get(0), watched.get(1), progress(19));
    assertViolations("watch-repeat");
  }

  @Test
  void revisionInTwoResponses_isFound() {
    watch(watched.get(0), watched.get(1), delivery(leasedKeys().subList(0, 1)));
    assertViolations("watch-gap");
  }

  @ParameterizedTest
  @CsvSource({"yzx, xyz,", "xyz, yzx,", "yzx, zyx, watch-events"})
  void eventsOfOneRevision_haveOneOrderInAllWatches_orKeyOrder(
      String first, String second, @Nullable String violation) {
    List<Event> events =
        respond(txn(calls.put("y", 0), calls.put("z", 0), calls.put("x", 0)), state, 40);
    Function<String, List<Event>> inOrder =
        keys -> keys.chars().mapToObj(key -> events.get("yzx".indexOf(key))).toList();
    deliver(inOrder.apply(first));
    watch(watched.get(0), watched.get(1), watched.get(2), delivery(inOrder.apply(second)));
    assertViolations(Stream.ofNullable(violation).toArray(String[]::new));
  }

  @Test
  void eventWithoutItsPreviousValue_isFoundAndShown() {
    Event update = watched.get(1).response().getEvents(0);
    watch(watched.get(0), delivery(List.of(update.toBuilder().clearPrevKv().build())));
    assertViolations("watch-events");
    assertThat(history.check().getFirst()).containsOnlyOnce("prev_kv");
  }

  @Test
  void keysThatExpireEarly_areFound() {
    deliver(state.expire(leasedKeys(), 40));
    assertViolations("early-expiry");
  }

  @Test
  void keepAliveOfALeaseThatHasEnded_isFound() {
    history.add(new LeaseEnd(LEASE, now + 200));
    history.add(new Renewal(LEASE, now + 300, Duration.ofNanos(100)));
    assertViolations("early-expiry");
  }

  @Test
  void expiryOfAPartOfTheKeys_isFound() {
    now += 100;
    deliver(state.expire(leasedKeys(), 40).subList(0, 1));
    assertViolations("wrong-commit");
  }
}
