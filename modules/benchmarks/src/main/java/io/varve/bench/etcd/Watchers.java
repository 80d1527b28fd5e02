package io.varve.bench.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchGrpc;
import io.varve.etcd.api.WatchRequest;
import io.varve.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Watches of the same keys, spread over some connections, which count their events. */
final class Watchers implements StreamObserver<WatchResponse>, AutoCloseable {
  private static final long TIMEOUT_MS = 120_000;

  private final List<ManagedChannel> connections = new ArrayList<>();
  private final List<StreamObserver<WatchRequest>> streams = new ArrayList<>();

  @GuardedBy("this")
  private long created;

  @GuardedBy("this")
  private long events;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  /** Returns once all watches are created. */
  Watchers(Endpoint server, Keys keys, int watches, int streamCount) throws InterruptedException {
    for (int i = 0; i < streamCount; i++) {
      connections.add(server.connect());
      streams.add(WatchGrpc.newStub(connections.getLast()).watch(this));
    }
    var create = WatchCreateRequest.newBuilder().setKey(keys.start()).setRangeEnd(keys.end());
    for (int i = 0; i < watches; i++) {
      streams
          .get(i % streamCount)
          .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }
    await(watches, 0);
  }

  void awaitEvents(long count) throws InterruptedException {
    await(0, count);
  }

  private synchronized void await(long watches, long count) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    while (created < watches || events < count) {
      if (failure != null || System.nanoTime() - endNanos > 0) {
        throw new IllegalStateException(
            "Only " + events + " of " + count + " events came.", failure);
      }
      wait(10); // no notification, which would cost the client more than an event does
    }
  }

  @Override
  public synchronized void onNext(WatchResponse response) {
    created += response.getCreated() ? 1 : 0;
    events += response.getEventsCount();
    if (response.getCanceled()) {
      failure = new IllegalStateException("The server has canceled a watch.");
    }
  }

  @Override
  public synchronized void onError(Throwable error) {
    failure = error;
  }

  @Override
  public void onCompleted() {
    onError(new IllegalStateException("The server has ended a stream."));
  }

  @Override
  public void close() {
    connections.forEach(ManagedChannel::shutdownNow);
  }
}
