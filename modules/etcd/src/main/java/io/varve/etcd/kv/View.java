package io.varve.etcd.kv;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.RowSnapshot;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot overlaid with the changes of one call. The changed entries have the {@link
 * #pendingRevision}, because the revision of their commit is not known yet. Used by one thread.
 */
final class View {
  private static final int LARGE_PAGE = 2000;

  private final RowSnapshot base;
  private final Runnable betweenPages;
  private final NavigableMap<ByteString, Change> changes = new TreeMap<>(KeyInterval.ORDER);

  /**
   * The change that a call has made to a key.
   *
   * @param entry the new entry, or null if the key was deleted
   * @param wasStored whether the snapshot contains the key
   */
  private record Change(@Nullable KeyValue entry, boolean wasStored) {
    static final Change DELETED = new Change(null, true);
  }

  /**
   * Creates a view. {@code betweenPages} runs between the pages of a scan, and may throw to end it.
   */
  View(RowSnapshot base, Runnable betweenPages) {
    this.betweenPages = betweenPages;
    this.base = base;
  }

  boolean hasChanges() {
    return !changes.isEmpty();
  }

  /** Returns a revision that is higher than the revision of every stored entry. */
  long pendingRevision() {
    return base.revision() + 1;
  }

  long revision() {
    return hasChanges() ? pendingRevision() : base.revision();
  }

  @Nullable KeyValue get(ByteString key) {
    Change change = changes.get(key);
    return change == null ? base.get(key) : change.entry();
  }

  /** Replaces {@code previous}, which {@link #get} has returned, with {@code entry}. */
  void put(KeyValue entry, @Nullable KeyValue previous) {
    boolean wasStored = previous != null || changes.containsKey(entry.getKey());
    changes.put(entry.getKey(), new Change(entry, wasStored));
  }

  /** Deletes a key that exists. Throws {@link EtcdError#DUPLICATE_KEY} if this call has put it. */
  void delete(ByteString key) {
    if (changes.put(key, Change.DELETED) != null) {
      throw EtcdError.DUPLICATE_KEY.exception();
    }
  }

  long count(KeyInterval keys) {
    long count = base.count(keys, betweenPages);
    for (Change change : changesIn(keys).values()) {
      count += (change.entry() == null ? 0 : 1) - (change.wasStored() ? 1 : 0);
    }
    return count;
  }

  /** Passes all entries of {@code keys} to {@code action}, in ascending order. */
  void forEach(KeyInterval keys, Consumer<KeyValue> action) {
    var _ =
        forEachWhile(
            keys,
            false,
            Long.MAX_VALUE,
            entry -> {
              action.accept(entry);
              return true;
            });
  }

  /**
   * Passes entries to {@code action} until the action returns false, in which case this method
   * returns false too. The action may delete the entry that it receives.
   *
   * @param expected how many entries the action will probably take, which determines the page size
   */
  boolean forEachWhile(
      KeyInterval keys, boolean isDescending, long expected, Predicate<KeyValue> action) {
    if (keys.isSingle()) {
      KeyValue entry = get(keys.start());
      return entry == null || action.test(entry);
    }
    KeyInterval rest = keys;
    long left = expected;
    int maxPage = RowSnapshot.SMALL_PAGE;
    while (true) {
      int limit = left > 0 ? (int) Math.min(left, maxPage) : maxPage;
      RowSnapshot.Page page = base.scan(rest, limit, isDescending);
      KeyInterval read = page.hasMore() ? upTo(rest, page.entries().getLast(), isDescending) : rest;
      for (KeyValue entry : withChanges(page.entries(), read, isDescending)) {
        if (!action.test(entry)) {
          return false;
        }
      }
      if (!page.hasMore()) {
        return true;
      }
      rest = rest.after(page.entries().getLast().getKey(), isDescending);
      left -= page.entries().size();
      maxPage = LARGE_PAGE;
      betweenPages.run();
    }
  }

  /** Returns the part of {@code keys} that a scan has read once it has reached {@code last}. */
  private static KeyInterval upTo(KeyInterval keys, KeyValue last, boolean isDescending) {
    return isDescending
        ? new KeyInterval(last.getKey(), keys.end())
        : new KeyInterval(keys.start(), last.getKey().concat(KeyInterval.ZERO));
  }

  private Collection<KeyValue> withChanges(
      List<KeyValue> stored, KeyInterval keys, boolean isDescending) {
    Map<ByteString, Change> changed = changesIn(keys);
    if (changed.isEmpty()) {
      return stored;
    }
    NavigableMap<ByteString, KeyValue> merged = new TreeMap<>(KeyInterval.ORDER);
    stored.forEach(entry -> merged.put(entry.getKey(), entry));
    changed.forEach((key, change) -> merged.compute(key, (_, _) -> change.entry()));
    return (isDescending ? merged.descendingMap() : merged).values();
  }

  private Map<ByteString, Change> changesIn(KeyInterval keys) {
    ByteString end = keys.end();
    return end == null ? changes.tailMap(keys.start()) : changes.subMap(keys.start(), end);
  }
}
