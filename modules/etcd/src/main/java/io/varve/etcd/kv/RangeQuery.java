package io.varve.etcd.kv;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.model.KeyInterval;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Executes one range request by filtering, sorting and then limiting the keys. Used once. */
final class RangeQuery {
  private static final ByteString KUBERNETES = ByteString.copyFromUtf8("/registry/");
  private static final ByteString AFTER_KUBERNETES = ByteString.copyFromUtf8("/registry0");

  private final RangeRequest request;
  private final KeyInterval keys;
  private final long limit;
  private final HeapMeter heap;

  /**
   * Whether a large page may have fewer keys than its limit. kube-apiserver then continues by
   * {@code more}, but other clients may take a short page for the last.
   */
  private final boolean mayEndEarly;

  private final RangeResponse.Builder response = RangeResponse.newBuilder();

  RangeQuery(RangeRequest request, HeapMeter heap, boolean isInTxn) {
    this.request = request;
    this.keys = KeyInterval.of(request.getKey(), request.getRangeEnd());
    this.limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    this.heap = heap;
    this.mayEndEarly =
        !isInTxn
            && request.getLimit() > 0
            && keys.start().startsWith(KUBERNETES)
            && keys.end() != null
            && KeyInterval.ORDER.compare(keys.end(), AFTER_KUBERNETES) <= 0;
  }

  /** Returns the response without its header. */
  RangeResponse.Builder run(View view, CountCache counts) {
    if (request.getCountOnly()) {
      return response.setCount(counts.count(view, keys));
    }
    return request.getSortTarget() == RangeRequest.SortTarget.KEY
        ? inKeyOrder(view, counts)
        : sorted(view);
  }

  private RangeResponse.Builder inKeyOrder(View view, CountCache counts) {
    long expected = limit == Long.MAX_VALUE ? limit : limit + 1;
    boolean isComplete = view.forEachWhile(keys, isDescending(), expected, this::addInOrder);
    return isComplete ? response : response.setMore(true).setCount(counts.count(view, keys));
  }

  /** Adds an entry if it matches the filters. Returns false at the first match beyond the limit. */
  private boolean addInOrder(KeyValue entry) {
    response.setCount(response.getCount() + 1);
    if (!matches(entry)) {
      return true;
    }
    if (response.getKvsCount() == limit
        || (mayEndEarly && response.getKvsCount() > 0 && heap.isPageFull())) {
      return false;
    }
    KeyValue shown = shown(entry);
    heap.addResult(shown);
    response.addKvs(shown);
    return true;
  }

  /** Reads all keys and sorts them, keeping no more entries in memory than the limit. */
  private RangeResponse.Builder sorted(View view) {
    Comparator<KeyValue> order = order();
    boolean needsValues = request.getSortTarget() == RangeRequest.SortTarget.VALUE;
    PriorityQueue<KeyValue> first = new PriorityQueue<>(order.reversed());
    view.forEach(
        keys,
        entry -> {
          response.setCount(response.getCount() + 1);
          if (matches(entry)) {
            KeyValue held = needsValues ? entry : shown(entry);
            heap.addResult(held);
            first.add(held);
          }
          if (first.size() > limit) {
            heap.removeResult(first.remove());
            response.setMore(true);
          }
        });
    first.stream().sorted(order).map(this::shown).forEach(response::addKvs);
    return response;
  }

  /** Returns the requested sort order. Entries that compare as equal are ordered by key. */
  private Comparator<KeyValue> order() {
    Comparator<KeyValue> byKey = Comparator.comparing(KeyValue::getKey, KeyInterval.ORDER);
    Comparator<KeyValue> ascending =
        switch (request.getSortTarget()) {
          case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
          case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
          case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
          case VALUE -> Comparator.comparing(KeyValue::getValue, KeyInterval.ORDER);
          case KEY, UNRECOGNIZED -> byKey;
        };
    return (isDescending() ? ascending.reversed() : ascending).thenComparing(byKey);
  }

  private boolean isDescending() {
    return request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
  }

  private boolean matches(KeyValue entry) {
    return isWithin(
            entry.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            entry.getCreateRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
  }

  /** Whether a revision is between {@code min} and {@code max}. A bound of 0 means no bound. */
  private static boolean isWithin(long revision, long min, long max) {
    return revision >= min && (max == 0 || revision <= max);
  }

  private KeyValue shown(KeyValue entry) {
    return request.getKeysOnly() ? entry.toBuilder().clearValue().build() : entry;
  }
}
