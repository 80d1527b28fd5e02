package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;

import io.grpc.Channel;
import io.varve.etcd.api.WatchCancelRequest;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchGrpc;
import io.varve.etcd.api.WatchProgressRequest;
import io.varve.etcd.api.WatchRequest;
import io.varve.etcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A stream of watches, which sets the responses with events aside. */
final class WatchStream implements AutoCloseable {
  private static final Duration RETRY = Duration.ofMillis(20);
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  private final OpenCall<WatchRequest, WatchResponse> call;
  private final boolean isReference;
  private final List<WatchResponse> withEvents = new ArrayList<>();

  WatchStream(Channel channel, boolean isReference) {
    this.call = new OpenCall<>(channel, WatchGrpc.getWatchMethod());
    this.isReference = isReference;
  }

  void send(WatchRequest request) {
    call.send(request);
  }

  void create(WatchCreateRequest request) {
    send(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  void cancel(long id) {
    send(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  /** Returns the next response that reports a creation or a cancellation. */
  WatchResponse nextControl() {
    while (true) {
      WatchResponse response = keep(call.next());
      if (response.getCreated() || response.getCanceled()) {
        return response;
      }
    }
  }

  /**
   * Requests progress, and returns its response. It vouches for all events up to {@code revision}.
   * The stream must have a watch.
   */
  WatchResponse awaitProgress(long revision) {
    for (var old = call.poll(Duration.ZERO); old.isPresent(); old = call.poll(Duration.ZERO)) {
      var _ = keepUnlessControl(old.get());
    }
    // Deliberate: etcd drops the request while a watch is behind, and Varve responds later.
    Duration wait = isReference ? RETRY : PATIENCE;
    for (long i = 0; i < PATIENCE.dividedBy(wait); i++) {
      send(PROGRESS);
      for (var next = call.poll(wait); next.isPresent(); next = call.poll(wait)) {
        WatchResponse response = keepUnlessControl(next.get());
        if (response.getWatchId() == -1 && response.getHeader().getRevision() >= revision) {
          return response;
        }
      }
    }
    throw new AssertionError("No progress up to revision " + revision);
  }

  /** Returns the responses with events since the last call. */
  List<WatchResponse> takeEvents() {
    List<WatchResponse> taken = List.copyOf(withEvents);
    withEvents.clear();
    return taken;
  }

  private WatchResponse keepUnlessControl(OpenCall.Received<WatchResponse> received) {
    WatchResponse response = keep(received);
    if (response.getCreated() || response.getCanceled()) {
      throw new AssertionError("Unexpected response: " + response);
    }
    return response;
  }

  private WatchResponse keep(OpenCall.Received<WatchResponse> received) {
    WatchResponse response = received.orThrow();
    if (response.getEventsCount() > 0) {
      withEvents.add(response);
    }
    return response;
  }

  @Override
  public void close() {
    call.close();
  }
}
