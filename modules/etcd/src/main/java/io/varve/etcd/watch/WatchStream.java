package io.varve.etcd.watch;

import io.grpc.Status;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchRequest;
import io.varve.etcd.api.WatchResponse;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.SessionStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves all watches of one call on one thread. It takes events from the store only as fast as the
 * client reads them, so a slow client does not delay other clients.
 */
public final class WatchStream implements AutoCloseable {
  /** The id of responses that belong to no watch. */
  private static final long NO_WATCH = -1;

  /**
   * How many requests, or how many steps of a watch that is catching up, are handled before other
   * work gets its turn.
   */
  private static final int STEPS_PER_TURN = 64;

  private static final long RECHECK_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * How often progress is polled. Polling is needed because the store does not wake a watch for
   * commits to other keys.
   */
  private static final long PROGRESS_POLL_NANOS = Duration.ofMillis(1).toNanos();

  /** The pause between two attempts to catch up while a progress request is waiting. */
  private static final long CATCH_UP_RETRY_NANOS = Duration.ofMillis(100).toNanos();

  private final SessionStore store;
  private final WatchChannel channel;
  private final WatchLimits limits;
  private final IntConsumer onEvents;
  private final Map<Long, Watch> watches = new HashMap<>();

  /** The watches that have work to do. The store adds watches to this queue. */
  private final Queue<Watch> ready = new ConcurrentLinkedQueue<>();

  private final Consumer<Watch> enqueue = this::enqueue;
  private long nextId;

  /** The caller, once a watch was requested. */
  private @Nullable String callerId;

  /** Whether a refusal of this call has already been written to the audit log. */
  private boolean isAudited;

  /** The highest revision that any response has named as a position. */
  private long highestSent;

  /**
   * Whether a progress request is waiting for this node to catch up. One response answers all
   * waiting progress requests.
   */
  private boolean owesProgress;

  private long authorizedNanos = System.nanoTime();
  private long notifiedNanos = System.nanoTime();

  /** Creates a stream. {@code onEvents} receives the number of events each time events are sent. */
  public WatchStream(
      SessionStore store, WatchChannel channel, WatchLimits limits, IntConsumer onEvents) {
    this.store = store;
    this.channel = channel;
    this.limits = limits;
    this.onEvents = onEvents;
  }

  /** Runs until the call must end, and then throws the reason as an {@link EtcdException}. */
  public void run() {
    long intervalNanos = limits.progressInterval().toNanos();
    while (true) {
      boolean hadRequests = handleRequests();
      sendEvents();
      long nowNanos = System.nanoTime();
      if (nowNanos - notifiedNanos >= intervalNanos) {
        notifiedNanos = nowNanos;
        notifyIdleWatches();
      }
      boolean isBusy = hadRequests || !ready.isEmpty();
      long idleNanos = notifiedNanos + intervalNanos - nowNanos;
      await(isBusy ? 0 : owesProgress ? Math.min(idleNanos, CATCH_UP_RETRY_NANOS) : idleNanos);
    }
  }

  private void await(long nanos) {
    channel.await(nanos);
    if (store.isClosed()) {
      throw EtcdError.LEADER_CHANGED.exception();
    }
  }

  private void enqueue(Watch watch) {
    ready.add(watch);
    channel.wake();
  }

  /** Handles the requests that have arrived, and returns whether there were any. */
  private boolean handleRequests() {
    List<WatchRequest> requests = new ArrayList<>(0);
    for (WatchRequest request = channel.poll(); request != null; request = channel.poll()) {
      requests.add(request);
      // A request that was polled no longer counts against the heap of the call.
      if (requests.size() == STEPS_PER_TURN || request.getSerializedSize() > Short.MAX_VALUE) {
        break;
      }
    }
    boolean isCurrent =
        (owesProgress || requests.stream().anyMatch(request -> !request.hasCancelRequest()))
            && channel.catchUp();
    if (owesProgress) {
      reportProgress(isCurrent);
    }
    for (WatchRequest request : requests) {
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> reportProgress(isCurrent);
        case REQUESTUNION_NOT_SET -> {}
      }
    }
    return !requests.isEmpty();
  }

  private void create(WatchCreateRequest request) {
    long now = store.revision();
    var response = WatchResponse.newBuilder().setHeader(channel.header(now)).setCreated(true);
    String refusal = refusalOf(request);
    if (refusal != null) {
      channel.send(refusal(channel.header(now), refusal));
      return;
    }
    long id = request.getWatchId() == 0 ? nextId() : request.getWatchId();
    Watch watch = new Watch(id, request, store, channel);
    watches.put(id, watch);
    channel.send(response.setWatchId(id).build());
    watch.open(now, enqueue);
    serve(watch); // before a later request, such as a compaction, can overtake it
  }

  /**
   * Returns the reason why a watch is refused. A watch that is not refused counts against the
   * limits from now on.
   */
  private @Nullable String refusalOf(WatchCreateRequest request) {
    KeyInterval keys = Watch.keysOf(request);
    try {
      Caller caller = authorize(keys);
      if (keys.isEmpty()) {
        return "mvcc: watcher range is empty";
      }
      if (request.getWatchId() != 0 && watches.containsKey(request.getWatchId())) {
        return "mvcc: duplicate watch ID provided on the WatchStream";
      }
      limits.add(caller, Watch.heapBytesOf(request));
      return null;
    } catch (EtcdException e) {
      if (e.code() == Status.Code.UNAVAILABLE) {
        throw e;
      }
      return reasonOf(e);
    }
  }

  private Caller authorize(KeyInterval keys) {
    Caller caller = channel.authenticate();
    if (callerId != null && !callerId.equals(caller.id())) {
      throw EtcdError.RIGHTS_CHANGED.exception();
    }
    callerId = caller.id();
    try {
      caller.admit(() -> false);
      caller.requireRead(keys);
      return caller;
    } catch (EtcdException e) {
      if (e.is(EtcdError.PERMISSION_DENIED) && !isAudited) {
        isAudited = true;
        caller.audit(e, Map.of());
      }
      throw e;
    }
  }

  /** Returns the response to a request for a watch that is refused with {@code error}. */
  public static WatchResponse refusal(ResponseHeader header, EtcdException error) {
    return refusal(header, reasonOf(error));
  }

  private static WatchResponse refusal(ResponseHeader header, String reason) {
    return WatchResponse.newBuilder()
        .setHeader(header)
        .setCreated(true)
        .setWatchId(NO_WATCH)
        .setCanceled(true)
        .setCancelReason(reason)
        .build();
  }

  private static String reasonOf(EtcdException error) {
    return "rpc error: code = %s desc = %s".formatted(nameInGo(error.code()), error.text());
  }

  /**
   * Returns Go's name for a status code. etcd's Go client compares the reason for a canceled watch
   * with the text of its own errors.
   */
  private static String nameInGo(Status.Code code) {
    StringBuilder name = new StringBuilder();
    for (String word : code.name().split("_", -1)) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }

  private long nextId() {
    while (watches.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void cancel(long id) {
    Watch watch = watches.remove(id);
    if (watch != null) {
      close(watch);
      channel.send(response(id, store.revision()).setCanceled(true).build());
    }
  }

  /**
   * Responds to a progress request, or postpones the response if this node is behind. The revision
   * of such a node may be below the start of a watch that has moved here from another node, and a
   * client that resumed from that revision would get events twice.
   */
  private void reportProgress(boolean isCurrent) {
    owesProgress = !isCurrent;
    if (isCurrent) {
      sendProgress();
    }
  }

  /**
   * Sends a progress response once every watch has sent its events up to the same revision and no
   * further, because clients resume all watches of the stream after that revision.
   */
  private void sendProgress() {
    long revision = Math.max(store.revision(), highestSent);
    for (Watch watch : watches.values()) {
      while (!watch.hasReached(revision)) {
        send(watch, revision);
        if (!watch.hasReached(revision)) {
          await(watch.hasMore() ? 0 : PROGRESS_POLL_NANOS);
        }
      }
      rest(watch);
    }
    channel.send(response(NO_WATCH, revision).build());
  }

  /** Gives each watch that is ready one turn. */
  private void sendEvents() {
    for (int i = watches.size(); i >= 0 && !ready.isEmpty(); i--) {
      Watch watch = ready.remove();
      watch.dequeue();
      serve(watch);
    }
  }

  private void serve(Watch watch) {
    send(watch, Long.MAX_VALUE);
    for (int i = 1; i < STEPS_PER_TURN && watch.isCatchingUp(); i++) {
      await(0);
      send(watch, Long.MAX_VALUE);
    }
    rest(watch);
  }

  /** Releases the log buffers of a watch, so that only the watch whose turn it is holds buffers. */
  private void rest(Watch watch) {
    watch.releaseBuffers();
    if (watch.hasMore()) {
      watch.enqueue(enqueue);
    }
  }

  private void send(Watch watch, long maxRevision) {
    requireRights();
    int events = watch.sendEvents(maxRevision);
    if (events > 0) {
      onEvents.accept(events);
      highestSent = Math.max(highestSent, watch.lastSent());
    }
  }

  /**
   * Sends progress notifications to idle watches. Also advances the position of each watch, so that
   * the log is not trimmed beyond that position.
   */
  private void notifyIdleWatches() {
    for (Watch watch : watches.values()) {
      serve(watch);
      watch.notifyIfIdle();
    }
  }

  /**
   * Checks the caller's permissions again once a second. If they have changed, the client learns
   * the details when it watches again.
   */
  private void requireRights() {
    long nowNanos = System.nanoTime();
    if (nowNanos - authorizedNanos < RECHECK_NANOS) {
      return;
    }
    authorizedNanos = nowNanos;
    Caller caller;
    try {
      caller = channel.authenticate();
    } catch (EtcdException _) {
      throw EtcdError.RIGHTS_CHANGED.exception();
    }
    if (!caller.mayRead(KeyInterval.ALL)
        && !watches.values().stream().allMatch(watch -> caller.mayRead(watch.keys()))) {
      throw EtcdError.RIGHTS_CHANGED.exception();
    }
  }

  private WatchResponse.Builder response(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(channel.header(revision)).setWatchId(id);
  }

  private void close(Watch watch) {
    watch.close();
    limits.remove(Objects.requireNonNull(callerId), watch.heapBytes());
  }

  @Override
  public void close() {
    watches.values().forEach(this::close);
    watches.clear();
  }
}
