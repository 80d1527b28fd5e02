package io.varve.etcd.watch;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchResponse;
import io.varve.etcd.backend.EtcdError;
import io.varve.etcd.backend.EtcdException;
import io.varve.etcd.backend.KeyInterval;
import io.varve.etcd.backend.Store;
import io.varve.etcd.backend.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One watch of a stream: turns commits into responses. Used by the thread of its stream. */
final class Watch {
  /** Responses end at the first revision beyond this size. */
  private static final int RESPONSE_BYTES = 1 << 20;

  /** The heap of a watch with its subscription, beside the copies of its bounds. */
  private static final int WATCH_BYTES = 1024;

  private final long id;
  private final WatchCreateRequest request;
  private final boolean wantsPuts;
  private final boolean wantsDeletes;
  private final Store store;
  private final WatchChannel channel;

  /** Whether it waits in the queue of its stream. */
  private final AtomicBoolean isQueued = new AtomicBoolean();

  /** Null before it is opened, and after it has ended. */
  private @Nullable Subscription subscription;

  /** The last revision of which events were sent; 0 before the first. */
  private long lastSent;

  private boolean isIdle = true;

  Watch(long id, WatchCreateRequest request, Store store, WatchChannel channel) {
    this.id = id;
    this.request = request;
    this.wantsPuts = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT);
    this.wantsDeletes = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE);
    this.store = store;
    this.channel = channel;
  }

  /** Returns the keys that a request names. An empty key is the lowest one. */
  static KeyInterval keysOf(WatchCreateRequest request) {
    ByteString key = request.getKey().isEmpty() ? KeyInterval.ZERO : request.getKey();
    return KeyInterval.of(key, request.getRangeEnd());
  }

  KeyInterval keys() {
    return keysOf(request);
  }

  long heapBytes() {
    return heapBytesOf(request);
  }

  static long heapBytesOf(WatchCreateRequest request) {
    return WATCH_BYTES + 4L * request.getSerializedSize();
  }

  /**
   * Subscribes, or tells the client that the start is compacted.
   *
   * @param now the revision in the response that has confirmed the creation
   * @param queue gets this watch whenever it has something to do
   */
  void open(long now, Consumer<Watch> queue) {
    long start = request.getStartRevision();
    try {
      if (start != 0 && start < store.floor()) {
        throw EtcdError.COMPACTED.exception();
      }
      long after = start == 0 ? now : Math.min(start - 1, now);
      subscription = store.subscribe(keys(), after, () -> enqueue(queue));
      enqueue(queue);
    } catch (EtcdException e) {
      cancelIfCompacted(e, start);
    }
  }

  void enqueue(Consumer<Watch> queue) {
    if (!isQueued.get() && isQueued.compareAndSet(false, true)) {
      queue.accept(this);
    }
  }

  void dequeue() {
    isQueued.set(false);
  }

  /** Whether all events up to {@code revision} were sent. */
  boolean hasReached(long revision) {
    return subscription == null || subscription.position() >= revision;
  }

  boolean hasMore() {
    return subscription != null && subscription.hasMore();
  }

  boolean isCatchingUp() {
    return subscription != null && subscription.isCatchingUp();
  }

  long lastSent() {
    return lastSent;
  }

  /** Sends some events, none above {@code maxRevision}, and returns how many. */
  int sendEvents(long maxRevision) {
    Subscription open = subscription;
    if (open == null) {
      return 0;
    }
    channel.awaitReady();
    Responses responses = new Responses();
    long needed = open.position() + 1;
    try {
      boolean isCatchingUp = open.isCatchingUp();
      List<Subscription.Commit> commits =
          responses.withHeap(() -> open.take(maxRevision, channel::reserve));
      long floor = isCatchingUp && !commits.isEmpty() ? store.floor() : 0;
      for (Subscription.Commit commit : commits) {
        needed = commit.revision();
        if (needed >= request.getStartRevision()) {
          responses.add(needed, responses.withHeap(() -> eventsOf(commit, floor)));
        }
      }
      responses.flush();
    } catch (EtcdException e) {
      if (e.is(EtcdError.COMPACTED)) {
        responses.flush();
      }
      cancelIfCompacted(e, needed);
    }
    return responses.sent;
  }

  /** A watch that keeps up gets its events even if a compaction has just overtaken it. */
  private List<Event> eventsOf(Subscription.Commit commit, long floor) {
    if (commit.revision() < floor) {
      throw EtcdError.COMPACTED.exception();
    }
    boolean withPrevious = request.getPrevKv() && commit.revision() > floor;
    List<Event> events = new ArrayList<>(1);
    commit.forEachEvent(
        withPrevious,
        event -> {
          boolean isPut = event.getType() == Event.EventType.PUT;
          if (isPut ? wantsPuts : wantsDeletes) {
            if (withPrevious && lacksPrevious(event)) {
              throw EtcdError.COMPACTED.exception();
            }
            channel.reserve(event.getSerializedSize());
            events.add(event);
          }
        });
    return events;
  }

  private boolean lacksPrevious(Event event) {
    KeyValue entry = event.getKv();
    return !event.hasPrevKv()
        && entry.getCreateRevision() != entry.getModRevision()
        && entry.getModRevision() != store.floor();
  }

  /** Tells the client the first revision above {@code lacking} that it may watch from. */
  private void cancelIfCompacted(EtcdException error, long lacking) {
    if (!error.is(EtcdError.COMPACTED)) {
      throw error;
    }
    close();
    channel.send(
        response(store.revision())
            .setCanceled(true)
            .setCompactRevision(Math.max(store.floor(), lacking + 1))
            .build());
  }

  /** Sends its position if it asks for that, and has had no event since the last call. */
  void notifyIfIdle() {
    Subscription open = subscription;
    if (open != null
        && isIdle
        && request.getProgressNotify()
        && open.position() >= request.getStartRevision() - 1) {
      channel.send(response(open.position()).build());
    }
    isIdle = true;
  }

  void releaseBuffers() {
    if (subscription != null) {
      subscription.releaseBuffers();
    }
  }

  void close() {
    if (subscription != null) {
      subscription.close();
      subscription = null;
    }
  }

  private WatchResponse.Builder response(long revision) {
    return WatchResponse.newBuilder().setHeader(channel.header(revision)).setWatchId(id);
  }

  /** Collects the events of whole revisions into responses. */
  private final class Responses {
    private final List<Event> events = new ArrayList<>();
    private long bytes;
    private long revision;
    private int sent;

    /** What was collected since the client was last ready. */
    private long unreadBytes;

    /** Runs a step until there is heap for it. Holds none while it waits, so others can finish. */
    <T> T withHeap(Supplier<T> step) {
      while (true) {
        try {
          return step.get();
        } catch (EtcdException e) {
          if (!e.is(EtcdError.TOO_MANY_REQUESTS)) {
            throw e;
          }
        }
        drain();
        channel.pause();
      }
    }

    private void drain() {
      flush();
      channel.awaitReady();
      unreadBytes = 0;
    }

    void add(long itsRevision, List<Event> ofRevision) {
      long itsBytes = 0;
      for (Event event : ofRevision) {
        itsBytes += event.getSerializedSize();
      }
      if (bytes + itsBytes > RESPONSE_BYTES) {
        flush();
      }
      for (Event event : ofRevision) {
        if (request.getFragment() && bytes + event.getSerializedSize() > RESPONSE_BYTES) {
          send(true);
        }
        revision = itsRevision;
        events.add(event);
        bytes += event.getSerializedSize();
      }
      unreadBytes += itsBytes;
      if (unreadBytes > RESPONSE_BYTES) {
        drain();
      }
    }

    void flush() {
      send(false);
    }

    /** The header has the revision of the last event, since some clients resume above it. */
    private void send(boolean isFragment) {
      if (!events.isEmpty()) {
        channel.sendReserved(
            response(revision).addAllEvents(events).setFragment(isFragment).build());
        sent += events.size();
        lastSent = revision;
        isIdle = false;
        events.clear();
        bytes = 0;
      }
    }
  }
}
