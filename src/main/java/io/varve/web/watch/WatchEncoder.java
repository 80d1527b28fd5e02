package io.varve.web.watch;

import io.varve.feed.FeedEvent;
import io.varve.model.Entry;
import io.varve.model.ErrorCode;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.txn.KeyExpiry;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import io.varve.web.http.BoundsJson;
import io.varve.web.http.Bytes;
import io.varve.web.http.Expires;
import io.varve.web.watch.WatchJson.Change;
import io.varve.web.watch.WatchJson.Previous;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes commits for one watcher, limited to what it asked for and may read. Used by one thread.
 */
final class WatchEncoder {
  /** A line ends after the change with which its keys and values reach this many bytes. */
  static final int LINE_BYTES = 1 << 20;

  private static final List<Integer> ONLY = List.of(0);

  private final WatchRequest request;
  private final Principal principal;
  private final boolean readsAll;
  private final StoreTransactionManager store;
  private final WatchOutput out;

  /**
   * What the bytes of a commit depend on, besides the commit.
   *
   * @param range the range that its changes were chosen by; null if it has all of them
   */
  private record Form(
      boolean isEvents, boolean values, boolean previous, @Nullable KeyRange range) {}

  WatchEncoder(
      WatchRequest request, Principal principal, StoreTransactionManager store, WatchOutput out) {
    this.request = request;
    this.principal = principal;
    this.readsAll = principal.allows(Action.READ, request.range());
    this.store = store;
    this.out = out;
  }

  /** Writes a commit; false if it has nothing for this watcher. */
  boolean write(FeedEvent event) {
    List<KeyRange> deleted = deletedRanges(event);
    List<Integer> shown = shown(event);
    if (shown.isEmpty() && deleted.isEmpty()) {
      return false;
    }
    List<List<Integer>> parts = parts(event, shown);
    if (parts.size() == 1 && readsAll) {
      boolean isWhole = shown.size() == event.size() && deleted.isEmpty();
      KeyRange range = isWhole ? null : request.range();
      Form form = new Form(out.isEvents(), request.values(), request.previous(), range);
      out.write(event.encoded(form, () -> out.encode(commit(event, deleted, shown, null, null))));
      return true;
    }
    for (int i = 0; i < parts.size(); i++) {
      boolean isWhole = parts.size() == 1;
      out.write(
          commit(
              event,
              i == 0 ? deleted : List.of(),
              parts.get(i),
              isWhole ? null : i + 1,
              isWhole ? null : i == parts.size() - 1));
    }
    return true;
  }

  /**
   * Returns the deleted ranges of a commit, as far as the watcher asked for them and may read them.
   */
  private List<KeyRange> deletedRanges(FeedEvent event) {
    return event.deletedRanges().stream()
        .filter(request.range()::overlaps)
        .map(request.range()::intersection)
        .flatMap(range -> principal.of(Action.READ).within(range).stream())
        .toList();
  }

  /** Returns the changes for the watcher, as indexes in the order of their keys. */
  private List<Integer> shown(FeedEvent event) {
    if (event.size() == 1 && event.deletedRanges().isEmpty() && readsAll) {
      return ONLY; // the feed passes only commits that change the range
    }
    List<Integer> shown = new ArrayList<>(event.size());
    for (int i = 0; i < event.size(); i++) {
      Key key = event.key(i);
      if (request.range().contains(key)
          && (readsAll || principal.allows(Action.READ, KeyRange.single(key)))) {
        shown.add(i);
      }
    }
    shown.sort(Comparator.comparing(event::key));
    return shown;
  }

  /** Divides changes into lines. */
  private List<List<Integer>> parts(FeedEvent event, List<Integer> shown) {
    if (shown.isEmpty()) {
      return List.of(shown);
    }
    List<List<Integer>> parts = new ArrayList<>(1);
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < shown.size(); i++) {
      Value value = request.values() ? event.value(shown.get(i)) : null;
      bytes += event.key(shown.get(i)).length() + (value == null ? 0 : value.length());
      if (bytes >= LINE_BYTES || i == shown.size() - 1) {
        parts.add(shown.subList(from, i + 1));
        from = i + 1;
        bytes = 0;
      }
    }
    return parts;
  }

  private WatchJson.Commit commit(
      FeedEvent event,
      List<KeyRange> deleted,
      List<Integer> indexes,
      @Nullable Integer part,
      @Nullable Boolean last) {
    Map<Key, Previous> before = request.previous() ? before(event, indexes) : Map.of();
    List<Change> changes = new ArrayList<>(indexes.size());
    Boolean expired = KeyExpiry.LABEL.equals(event.label()) ? true : null;
    for (int index : indexes) {
      Key key = event.key(index);
      changes.add(change(key, event.value(index), before.get(key), expired));
    }
    List<String> origins = event.origins().stream().map(StoreId::text).toList();
    return new WatchJson.Commit(
        event.revision(),
        Instant.ofEpochMilli(event.timeMs()),
        event.transactionId(),
        event.label(),
        origins.isEmpty() ? null : origins,
        deleted.isEmpty() ? null : deleted.stream().map(BoundsJson::of).toList(),
        changes,
        part,
        last);
  }

  private Change change(
      Key key, @Nullable Value value, @Nullable Previous previous, @Nullable Boolean expired) {
    if (value == null) {
      return new Change(Bytes.of(key), null, null, null, true, expired, previous);
    }
    return request.values()
        ? new Change(
            Bytes.of(key),
            Bytes.of(value),
            value.contentType(),
            Expires.shown(value),
            null,
            null,
            previous)
        : new Change(Bytes.of(key), null, null, null, null, null, previous);
  }

  /** Returns the entries that the commit replaced; keys that did not exist are left out. */
  private Map<Key, Previous> before(FeedEvent event, List<Integer> indexes) {
    Map<Key, Previous> before = new HashMap<>();
    try {
      var state = new ReadPoint.AtRevision(new Revision(event.previousRevision()));
      return store.read(
          state,
          view -> {
            for (int index : indexes) {
              Entry entry = view.get(event.key(index));
              if (entry != null) {
                before.put(entry.key(), Previous.of(entry, request.values()));
              }
            }
            return before;
          });
    } catch (StoreException e) {
      if (e.code() != ErrorCode.REVISION_PRUNED) {
        throw e;
      }
      for (int index : indexes) {
        before.put(event.key(index), Previous.PRUNED);
      }
      return before;
    }
  }
}
