package io.varve.bench.etcd;

import io.varve.etcd.api.Compare;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import java.time.Duration;
import java.util.function.Predicate;

/** What is measured in alternating rounds. */
enum Workload {
  /** Puts of 100,000 keys. */
  PUT,
  /** Updates as kube-apiserver makes them: one compare, a put, and a read if that fails. */
  TXN,
  /** Linearizable reads of one of 100,000 keys. */
  RANGE,
  /** Puts that 1,000 watchers get; it counts their events. */
  WATCH;

  static final int IN_FLIGHT = 64;
  private static final int VALUE_BYTES = 256;
  private static final int WATCHERS = 1000;
  private static final int STREAMS = 10;

  private Keys keys() {
    return new Keys(name(), 100_000, VALUE_BYTES);
  }

  void prepare(Endpoint server) {
    if (this == RANGE) {
      keys().load(server);
    }
  }

  ClosedLoop.Result run(Endpoint server, Duration duration) throws InterruptedException {
    Keys keys = keys();
    return switch (this) {
      case PUT -> ClosedLoop.runFor(IN_FLIGHT, duration, keys.puts(server));
      case TXN -> ClosedLoop.runFor(IN_FLIGHT, duration, updates(server));
      case RANGE ->
          ClosedLoop.runFor(
              IN_FLIGHT,
              duration,
              (_, number, done) ->
                  server
                      .kv()
                      .range(
                          RangeRequest.newBuilder().setKey(keys.key(number)).build(),
                          ClosedLoop.checking(found -> found.getKvsCount() == 1, done)));
      case WATCH -> watched(server, keys, duration);
    };
  }

  /** Each slot has keys of its own, so every compare succeeds. */
  private static ClosedLoop.Calls updates(Endpoint server) {
    int keysPerSlot = 100;
    Keys keys = new Keys("TXN" + System.nanoTime(), (long) IN_FLIGHT * keysPerSlot, VALUE_BYTES);
    long[] revisions = new long[IN_FLIGHT * keysPerSlot];
    return (slot, number, done) -> {
      int index = slot * keysPerSlot + (int) (number % keysPerSlot);
      PutRequest put = keys.put(index);
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      txn.addCompareBuilder()
          .setKey(put.getKey())
          .setTarget(Compare.CompareTarget.MOD)
          .setModRevision(revisions[index]);
      txn.addSuccessBuilder().setRequestPut(put);
      txn.addFailureBuilder().getRequestRangeBuilder().setKey(put.getKey());
      Predicate<TxnResponse> note =
          response -> {
            revisions[index] = response.getHeader().getRevision();
            return response.getSucceeded();
          };
      server.kv().txn(txn.build(), ClosedLoop.checking(note, done));
    };
  }

  /**
   * Writes for as long as the watchers keep up within a thousand puts. The time includes the wait
   * for the last event.
   */
  private static ClosedLoop.Result watched(Endpoint server, Keys keys, Duration duration)
      throws InterruptedException {
    try (Watchers watchers = new Watchers(server, keys, WATCHERS, STREAMS)) {
      long startedNanos = System.nanoTime();
      long puts = 0;
      int step = 500;
      while (System.nanoTime() - startedNanos < duration.toNanos()) {
        puts += ClosedLoop.run(IN_FLIGHT, number -> number < step, keys.puts(server)).calls();
        watchers.awaitEvents((puts - step) * WATCHERS);
      }
      watchers.awaitEvents(puts * WATCHERS);
      return new ClosedLoop.Result(puts * WATCHERS, System.nanoTime() - startedNanos);
    }
  }
}
