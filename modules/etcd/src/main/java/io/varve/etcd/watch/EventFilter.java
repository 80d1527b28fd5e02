package io.varve.etcd.watch;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchResponse;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.RowSubscription;
import io.varve.etcd.store.SessionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Selects the events of a commit that a watch receives. Watches of the same keys with equal filters
 * receive equal events.
 */
record EventFilter(boolean wantsPuts, boolean wantsDeletes, boolean wantsPrevious) {
  /**
   * The maximum total size of events that are encoded once and shared. Larger events are not worth
   * the copy, and need heap reserved for each event.
   */
  private static final int MAX_ENCODED_BYTES = 256 << 10;

  /**
   * The events of some commits.
   *
   * @param bytes a {@link WatchResponse} that has only these events
   * @param lastRevision the revision of the last event; 0 if there is no event
   */
  record EncodedEvents(ByteString bytes, int count, long lastRevision) {}

  static EventFilter of(WatchCreateRequest request) {
    List<WatchCreateRequest.FilterType> filters = request.getFiltersList();
    return new EventFilter(
        !filters.contains(WatchCreateRequest.FilterType.NOPUT),
        !filters.contains(WatchCreateRequest.FilterType.NODELETE),
        request.getPrevKv());
  }

  /**
   * Returns the events of a commit. Throws {@link EtcdError#COMPACTED}.
   *
   * @param floor the compacted revision, or 0 for a watch that is up to date, because such a watch
   *     gets its events even if a compaction has just overtaken it
   * @param reserve receives the size of each event
   */
  List<Event> eventsOf(
      RowSubscription.Commit commit, SessionStore store, long floor, LongConsumer reserve) {
    if (commit.revision() < floor) {
      throw EtcdError.COMPACTED.exception();
    }
    boolean withPrevious = wantsPrevious && commit.revision() > floor;
    List<Event> events = new ArrayList<>(1);
    commit.forEachEvent(
        withPrevious,
        event -> {
          if (event.getType() == Event.EventType.PUT ? wantsPuts : wantsDeletes) {
            if (withPrevious && lacksPrevious(event, store)) {
              throw EtcdError.COMPACTED.exception();
            }
            reserve.accept(event.getSerializedSize());
            events.add(event);
          }
        });
    return events;
  }

  private static boolean lacksPrevious(Event event, SessionStore store) {
    KeyValue entry = event.getKv();
    return !event.hasPrevKv()
        && entry.getCreateRevision() != entry.getModRevision()
        && entry.getModRevision() != store.floor(KeyInterval.single(entry.getKey()));
  }

  /**
   * Returns the events of a group for a watch that is up to date, encoded once for all equal
   * watches. Returns an empty result if the events are large or if the events of a commit cannot be
   * read; the caller then uses {@link #eventsOf} for each commit.
   */
  Optional<EncodedEvents> encodedEventsOf(RowSubscription.CommitGroup group, SessionStore store) {
    return group.shared(this, () -> encode(group.commits(), store));
  }

  private Optional<EncodedEvents> encode(List<RowSubscription.Commit> commits, SessionStore store) {
    AtomicLong bytes = new AtomicLong();
    LongConsumer limit =
        more -> {
          if (bytes.addAndGet(more) > MAX_ENCODED_BYTES) {
            throw EtcdError.RESPONSE_TOO_LARGE.exception();
          }
        };
    List<Event> events = new ArrayList<>();
    try {
      commits.forEach(commit -> events.addAll(eventsOf(commit, store, 0, limit)));
    } catch (EtcdException _) {
      return Optional.empty();
    }
    ByteString encoded = WatchResponse.newBuilder().addAllEvents(events).build().toByteString();
    long lastRevision = events.isEmpty() ? 0 : events.getLast().getKv().getModRevision();
    return Optional.of(new EncodedEvents(encoded, events.size(), lastRevision));
  }
}
