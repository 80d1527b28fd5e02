package io.varve.etcd.watch;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchResponse;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.RowSubscription;
import io.varve.etcd.store.SessionStore;
import io.varve.etcd.watch.EventFilter.EncodedEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One watch of a stream, which turns commits into responses. Used by the thread of its stream. */
final class Watch {
  /** A response ends with the first revision that makes it exceed this size. */
  private static final int RESPONSE_BYTES = 1 << 20;

  /** The heap of a watch and its subscription, excluding the copies of the watch's bounds. */
  private static final int WATCH_BYTES = 1024;

  private final long id;
  private final WatchCreateRequest request;
  private final EventFilter filter;
  private final SessionStore store;
  private final WatchChannel channel;

  /** Whether this watch is in the queue of its stream. */
  private final AtomicBoolean isQueued = new AtomicBoolean();

  /** The subscription; null before the watch is opened and after the watch has ended. */
  private @Nullable RowSubscription subscription;

  /** The last revision whose events were sent; 0 if no event was sent yet. */
  private long lastSent;

  private boolean isIdle = true;

  Watch(long id, WatchCreateRequest request, SessionStore store, WatchChannel channel) {
    this.id = id;
    this.request = request;
    this.filter = EventFilter.of(request);
    this.store = store;
    this.channel = channel;
  }

  /** Returns the keys that a request names. An empty key stands for the lowest key. */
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
   * Subscribes, or tells the client that the start revision is compacted.
   *
   * @param now the revision in the response that has confirmed the creation
   * @param queue receives this watch whenever the watch has work to do
   */
  void open(long now, Consumer<Watch> queue) {
    long start = request.getStartRevision();
    try {
      if (start != 0 && start < store.compacted()) {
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

  /** Sends the next events up to {@code maxRevision}, and returns the number of events sent. */
  int sendEvents(long maxRevision) {
    RowSubscription open = subscription;
    if (open == null) {
      return 0;
    }
    channel.awaitReady();
    Responses responses = new Responses();
    long needed = open.position() + 1;
    try {
      boolean isCatchingUp = open.isCatchingUp();
      List<RowSubscription.CommitGroup> groups =
          responses.withHeap(() -> open.take(maxRevision, channel::reserve));
      long floor = isCatchingUp && !groups.isEmpty() ? store.compacted() : 0;
      for (RowSubscription.CommitGroup group : groups) {
        needed = group.firstRevision();
        if (floor == 0 && needed >= request.getStartRevision() && responses.tryAddEncoded(group)) {
          continue;
        }
        for (RowSubscription.Commit commit : group.commits()) {
          needed = commit.revision();
          if (needed >= request.getStartRevision()) {
            responses.add(commit, floor);
          }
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

  /**
   * Cancels the watch if {@code error} reports a compaction. The response names the first revision
   * above {@code lacking} from which the client can watch.
   */
  private void cancelIfCompacted(EtcdException error, long lacking) {
    if (!error.is(EtcdError.COMPACTED)) {
      throw error;
    }
    close();
    channel.send(
        response(store.revision())
            .setCanceled(true)
            .setCompactRevision(Math.max(store.watchFloor(keys()), lacking + 1))
            .build());
  }

  /**
   * Sends a progress notification if the watch has requested such notifications and has had no
   * event since the last call.
   */
  void notifyIfIdle() {
    RowSubscription open = subscription;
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
    /** The events of the next response, unless that response consists of {@link #encoded}. */
    private final List<Event> events = new ArrayList<>();

    /**
     * The encoded events of the next response. Concatenated protobuf messages parse as one message
     * with the fields of all of them.
     */
    private ByteString encoded = ByteString.EMPTY;

    private int count;
    private long bytes;
    private long revision;
    private int sent;

    /** The number of bytes that were collected since the client was last ready for more. */
    private long unreadBytes;

    /**
     * Retries a step until enough heap is available. This watch holds no reserved heap while it
     * waits, so that other calls can finish.
     */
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

    /**
     * Adds the shared encoding of a group. Returns false if its commits must be added one by one.
     */
    boolean tryAddEncoded(RowSubscription.CommitGroup group) {
      Optional<EncodedEvents> found =
          withHeap(
              () -> {
                Optional<EncodedEvents> ofGroup = filter.encodedEventsOf(group, store);
                ofGroup.ifPresent(its -> channel.reserve(its.bytes().size()));
                return ofGroup;
              });
      found.filter(its -> its.count() > 0).ifPresent(this::add);
      return found.isPresent();
    }

    private void add(EncodedEvents more) {
      int itsBytes = more.bytes().size();
      if (!events.isEmpty() || bytes + itsBytes > RESPONSE_BYTES) {
        flush();
      }
      encoded = encoded.concat(more.bytes());
      revision = more.lastRevision();
      count += more.count();
      bytes += itsBytes;
      countUnread(itsBytes);
    }

    void add(RowSubscription.Commit commit, long floor) {
      List<Event> ofRevision =
          withHeap(() -> filter.eventsOf(commit, store, floor, channel::reserve));
      long itsBytes = 0;
      for (Event event : ofRevision) {
        itsBytes += event.getSerializedSize();
      }
      if (!encoded.isEmpty() || bytes + itsBytes > RESPONSE_BYTES) {
        flush();
      }
      for (Event event : ofRevision) {
        if (request.getFragment() && bytes + event.getSerializedSize() > RESPONSE_BYTES) {
          send(true);
        }
        revision = commit.revision();
        events.add(event);
        count++;
        bytes += event.getSerializedSize();
      }
      countUnread(itsBytes);
    }

    private void countUnread(long more) {
      unreadBytes += more;
      if (unreadBytes > RESPONSE_BYTES) {
        drain();
      }
    }

    void flush() {
      send(false);
    }

    /**
     * Sends the collected events. The header has the revision of the last event, because some
     * clients resume after the revision in the header.
     */
    private void send(boolean isFragment) {
      if (count == 0) {
        return;
      }
      WatchResponse response =
          response(revision).addAllEvents(events).setFragment(isFragment).build();
      if (encoded.isEmpty()) {
        channel.sendReserved(response);
      } else {
        channel.sendEncoded(response.toByteString().concat(encoded));
      }
      sent += count;
      lastSent = revision;
      isIdle = false;
      events.clear();
      encoded = ByteString.EMPTY;
      count = 0;
      bytes = 0;
    }
  }
}
