package io.varve.etcd.store;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.backend.EtcdError;
import io.varve.etcd.backend.EtcdException;
import io.varve.etcd.backend.Snapshot;
import io.varve.etcd.backend.Subscription;
import io.varve.feed.EventGroup;
import io.varve.feed.FeedEvent;
import io.varve.feed.Watcher;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A {@link Watcher} whose commits are events of the etcd API. */
record RowSubscription(
    Watcher watcher, KeyRange rows, SessionStore store, RowLayout layout, ScanPool pool)
    implements Subscription {
  private static final int SMALL_VALUE_BYTES = 2048;

  /** The forms under which the watchers of a commit share its events. */
  private enum Form {
    PLAIN,
    WITH_PREVIOUS
  }

  @Override
  public List<CommitGroup> take(long maxRevision, LongConsumer reserve) {
    LongPredicate hasCapacity =
        bytes -> {
          reserve.accept(bytes);
          return true;
        };
    Supplier<Watcher.Batch> take = () -> watcher.take(hasCapacity, maxRevision);
    Watcher.Batch batch = EtcdErrors.translating(watcher.isTrimmed() ? () -> pool.run(take) : take);
    List<CommitGroup> groups = new ArrayList<>(batch.groups().size());
    batch.groups().forEach(group -> groups.add(new RowGroup(this, group)));
    return groups;
  }

  @Override
  public long position() {
    return watcher.position();
  }

  @Override
  public boolean hasMore() {
    return watcher.hasMore();
  }

  @Override
  public boolean isCatchingUp() {
    return watcher.needsCatchUp();
  }

  @Override
  public void releaseBuffers() {
    watcher.releaseBuffers();
  }

  @Override
  public void close() {
    watcher.close();
  }

  private record RowGroup(RowSubscription owner, EventGroup group) implements CommitGroup {
    @Override
    public long firstRevision() {
      return group.firstRevision();
    }

    @Override
    public List<Commit> commits() {
      return group.events().stream().<Commit>map(event -> new RowCommit(owner, event)).toList();
    }

    @Override
    public <T> T shared(Object form, Supplier<T> encoder) {
      return group.shared(form, encoder);
    }
  }

  private record RowCommit(RowSubscription owner, FeedEvent commit) implements Commit {
    @Override
    public long revision() {
      return commit.revision();
    }

    @Override
    public void forEachEvent(boolean withPrevious, Consumer<Event> action) {
      if (!commit.deletedRanges().isEmpty()) {
        throw EtcdError.COMPACTED.exception();
      }
      AtomicReferenceArray<@Nullable Event> shared =
          commit.shared(
              withPrevious ? Form.WITH_PREVIOUS : Form.PLAIN,
              () -> new AtomicReferenceArray<@Nullable Event>(commit.size()));
      for (int i = 0; i < commit.size(); i++) {
        if (owner.rows.contains(commit.key(i))) {
          Event event = shared.get(i);
          if (event == null) {
            event = event(commit.key(i), commit.value(i), withPrevious);
            // Previous values do not count against the limits of the feed, so large ones are read
            // again by each watcher.
            shared.set(i, event.getPrevKv().getValue().size() > maxSharedBytes(i) ? null : event);
          }
          action.accept(event);
        }
      }
    }

    private int maxSharedBytes(int index) {
      Value value = commit.value(index);
      return SMALL_VALUE_BYTES + (value == null ? 0 : 2 * value.length());
    }

    private Event event(Key row, @Nullable Value value, boolean withPrevious) {
      Event.Builder event = Event.newBuilder();
      if (value == null) {
        event
            .setType(Event.EventType.DELETE)
            .setKv(
                KeyValue.newBuilder().setKey(owner.layout.keyOf(row)).setModRevision(revision()));
      } else if (value.isRenewal() || RowLayout.isImported(value)) { // etcd has no such event
        throw EtcdError.COMPACTED.exception();
      } else {
        event.setKv(owner.layout.decode(row, value, revision()));
      }
      boolean needsPrevious = withPrevious && event.getKv().getCreateRevision() != revision();
      KeyValue previous = needsPrevious ? previous(event.getKv().getKey()) : null;
      if (previous != null) {
        event.setPrevKv(previous);
      }
      return event.build();
    }

    /** Returns null if it is pruned. */
    private @Nullable KeyValue previous(ByteString key) {
      try (Snapshot before = owner.store.snapshotAt(revision() - 1)) {
        return before.get(key);
      } catch (EtcdException e) {
        if (e.is(EtcdError.COMPACTED)) {
          return null;
        }
        throw e;
      }
    }
  }
}
