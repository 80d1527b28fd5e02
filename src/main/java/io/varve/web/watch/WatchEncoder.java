package io.varve.web.watch;

import io.varve.feed.FeedEvent;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ExpiredKeyDeleter;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.web.http.ExpiryParser;
import io.varve.web.json.BoundsJson;
import io.varve.web.json.Bytes;
import io.varve.web.limits.ByteBudget;
import io.varve.web.watch.WatchJson.Change;
import io.varve.web.watch.WatchJson.Previous;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes commits for one watcher, filtered by its request and rights. Used by one thread. */
final class WatchEncoder {
  /** A line ends once its entries, including previous values, use this much heap. */
  static final int LINE_BYTES = 1 << 20;

  /** Watchers share the encoding of a commit up to this size, for as long as it is buffered. */
  private static final int SHARED_BYTES = 64 << 10;

  /**
   * A commit with more writes than this is sent in short lines. All its watchers are busy with it
   * at the same time, and long lines would exhaust the byte budget.
   */
  private static final int MANY_WRITES = 10_000;

  private static final int SHORT_LINE_BYTES = 32 << 10;

  private final WatchRequest request;
  private final Principal principal;
  private final boolean readsAll;
  private final MvccTransactionManager transactions;
  private final WatchOutput out;
  private final ByteBudget.Share share;

  /**
   * The options on which the encoding of a commit depends.
   *
   * @param range the range by which the changes were filtered; null if all changes are included
   */
  private record EncodingKey(boolean isSse, boolean values, @Nullable KeyRange range) {}

  /** The changes of one line, and the heap bytes of the previous values that were read for it. */
  private record Part(List<Change> changes, List<Change> renewals, long previousBytes) {}

  /** Reads the version that a change replaced. */
  private interface PreviousReader {
    @Nullable Previous read(Key key, boolean withValue);
  }

  WatchEncoder(
      WatchRequest request,
      Principal principal,
      MvccTransactionManager transactions,
      WatchOutput out,
      ByteBudget.Share share) {
    this.request = request;
    this.principal = principal;
    this.readsAll = principal.allows(Action.READ, request.range());
    this.transactions = transactions;
    this.out = out;
    this.share = share;
  }

  /**
   * Writes a commit; false if it has nothing for this watcher. Throws TOO_MANY_REQUESTS if a
   * previous value does not fit into the byte budget.
   */
  boolean write(FeedEvent event) {
    List<KeyRange> deleted = deletedRanges(event);
    // The feed passes only commits that change the range.
    List<Write> inRange =
        event.writes().size() == 1 && event.deletedRanges().isEmpty()
            ? event.writes()
            : event.writesIn(request.range());
    Iterator<Write> shown =
        readsAll
            ? inRange.iterator()
            : inRange.stream()
                .filter(write -> principal.allows(Action.READ, KeyRange.single(write.key())))
                .iterator();
    if (!shown.hasNext() && deleted.isEmpty()) {
      return false;
    }
    if (readsAll && !request.previous() && isShort(event)) {
      boolean isWhole = inRange.size() == event.writes().size() && deleted.isEmpty();
      EncodingKey form =
          new EncodingKey(out.isSse(), request.values(), isWhole ? null : request.range());
      Supplier<WatchJson> line =
          () -> commit(event, deleted, part(event, shown, (_, _) -> null), null, null);
      out.write(event.shared(form, () -> out.encode(line.get())));
    } else {
      writeParts(event, deleted, shown);
    }
    return true;
  }

  /** The heap of a run says little about its lines. */
  private static boolean isShort(FeedEvent event) {
    return event.bytes() <= SHARED_BYTES && !(event.writes() instanceof SortedWrites);
  }

  /** Reads and sends the parts in turn, so that no snapshot is open while the client reads. */
  @SuppressWarnings("ThreadPriorityCheck") // for a virtual thread this is more than a hint
  private void writeParts(FeedEvent event, List<KeyRange> deleted, Iterator<Write> rest) {
    long heldBytes = share.bytes();
    for (int number = 1; number == 1 || rest.hasNext(); number++) {
      if (number > 1) {
        Thread.yield(); // a fast client would keep the carrier thread from other requests
      }
      Part part = nextPart(event, rest);
      boolean isWhole = number == 1 && !rest.hasNext();
      WatchJson line =
          commit(
              event,
              number == 1 ? deleted : List.of(),
              part,
              isWhole ? null : number,
              isWhole ? null : !rest.hasNext());
      if (part.previousBytes() > SHARED_BYTES) {
        share.add(part.previousBytes());
      }
      out.write(out.encode(List.of(line), share));
      share.resize(heldBytes);
    }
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

  /** Returns as many of the first changes as fit in one line. */
  private Part nextPart(FeedEvent event, Iterator<Write> rest) {
    if (!request.previous()) {
      return part(event, rest, (_, _) -> null);
    }
    var state = new ReadPoint.AtRevision(new Revision(event.previousRevision()));
    return transactions.read(state, view -> part(event, rest, previousIn(view)));
  }

  private static PreviousReader previousIn(ReadView view) {
    return (key, withValue) -> {
      try {
        Entry entry = view.get(key);
        return entry == null ? null : Previous.of(entry, withValue);
      } catch (StoreException e) {
        if (e.code() != ErrorCode.REVISION_PRUNED) {
          throw e;
        }
        return Previous.PRUNED;
      }
    };
  }

  private Part part(FeedEvent event, Iterator<Write> rest, PreviousReader before) {
    Boolean expired = ExpiredKeyDeleter.LABEL.equals(event.label()) ? true : null;
    List<Change> changes = new ArrayList<>();
    List<Change> renewals = new ArrayList<>(0);
    long bytes = 0;
    long previousBytes = 0;
    int maxBytes = event.writes().size() > MANY_WRITES ? SHORT_LINE_BYTES : LINE_BYTES;
    while (bytes + previousBytes < maxBytes && rest.hasNext()) {
      Write write = rest.next();
      Key key = write.key();
      Value value = write.value();
      boolean isRenewal = value != null && value.isRenewal();
      Previous previous = before.read(key, request.values() && !isRenewal);
      (isRenewal ? renewals : changes).add(change(key, value, previous, expired));
      bytes += Entry.heapBytes(key, request.values() ? value : null);
      previousBytes += previous == null ? 0 : previous.heapBytes();
    }
    return new Part(changes, renewals, previousBytes);
  }

  private static WatchJson.Commit commit(
      FeedEvent event,
      List<KeyRange> deleted,
      Part part,
      @Nullable Integer number,
      @Nullable Boolean last) {
    List<String> origins = event.origins().stream().map(StoreId::text).toList();
    return new WatchJson.Commit(
        event.revision(),
        Instant.ofEpochMilli(event.timeMs()),
        event.transactionId(),
        event.label(),
        Attribution.authorOf(event.attribution()),
        Attribution.messageOf(event.attribution()),
        origins.isEmpty() ? null : origins,
        deleted.isEmpty() ? null : deleted.stream().map(BoundsJson::of).toList(),
        part.changes(),
        part.renewals().isEmpty() ? null : part.renewals(),
        number,
        last);
  }

  private Change change(
      Key key, @Nullable Value value, @Nullable Previous previous, @Nullable Boolean expired) {
    if (value == null) {
      return new Change(Bytes.of(key), null, null, null, true, expired, previous);
    }
    boolean hasValue = request.values() && !value.isRenewal();
    return new Change(
        Bytes.of(key),
        hasValue ? Bytes.of(value) : null,
        hasValue ? value.contentType() : null,
        hasValue || value.isRenewal() ? ExpiryParser.expiresAt(value) : null,
        null,
        null,
        previous);
  }
}
