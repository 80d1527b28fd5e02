package io.varve.web.watch;

import io.varve.feed.ChangeFeed;
import io.varve.feed.FeedEndReason;
import io.varve.feed.FeedEvent;
import io.varve.feed.Watcher;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.security.Identity;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.web.data.EntryJson;
import io.varve.web.data.scan.EntryStreamWriter;
import io.varve.web.json.BudgetedJsonWriter;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiCall;
import io.varve.web.watch.WatchJson.GoAway.Reason;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Runs the streams of watchers, each on the thread of its request. */
@Component
record WatchStreamer(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    WorkPools pools,
    WatcherLimit watcherLimit,
    WatchMeters meters) {
  /*
   * While a client reads slowly, its stream holds what it is being sent and nothing else: no permit,
   * no snapshot, no part of the log. The state that a watch may begin with is the exception: it is a
   * streamed scan like any other, and counts as one.
   */
  private static final int LARGE_BYTES = 64 << 10;

  /** How often a waiting stream checks whether its client is still connected. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * Sends the events of {@code watch} until the client disconnects, the server ends the stream, or
   * the stream fails. A refusal is thrown before the first byte is sent. Throws {@link
   * java.io.UncheckedIOException} if the client has disconnected.
   */
  void send(ApiCall call, WatchRequest watch, ChangeFeed feed, WatchOutput out) {
    Identity caller = call.caller().identity();

    Revision start = startRevision(watch, feed);
    try (Watcher watcher = watch(feed, watch, start)) {
      // Not for a mirror that resumes: it could keep the same part forever, an hour at a time.
      if (watch.mirror() != null && watch.start() instanceof WatchRequest.Start.Snapshot) {
        watcher.pinLog();
      }
      var stream = new Stream(call, watch, caller, out);
      out.start();
      WatchJson last;
      try {
        last = goAway(stream.send(watcher, start));
      } catch (StoreException e) {
        FeedEndReason end = watcher.end();
        if (end != null) {
          last = goAway(Reason.of(end));
        } else {
          last =
              caller.hasSameRights()
                  ? new WatchJson.Failure(ProblemWriter.body(call, withRemedy(e)))
                  : goAway(Reason.ACCESS_CHANGED);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        last = goAway(Reason.SHUTTING_DOWN);
      }
      out.write(last);
      out.flush();
      meters.ended(last);
    }
  }

  private Revision startRevision(WatchRequest watch, ChangeFeed feed) {
    return switch (watch.start()) {
      case WatchRequest.Start.Now _, WatchRequest.Start.Snapshot _ -> feed.newest();
      case WatchRequest.Start.Oldest _ -> feed.oldest();
      case WatchRequest.Start.AfterTag tag ->
          transactions.tags().find(tag.name(), watch.range()).revision();
      case WatchRequest.Start.After(Revision revision, var storeId) -> {
        var open = transactions.storeId();
        if (storeId != null && !storeId.equals(open)) {
          throw StoreErrors.positionOfOtherStore(storeId, open);
        }
        yield revision;
      }
    };
  }

  private Watcher watch(ChangeFeed feed, WatchRequest watch, Revision after) {
    try {
      // A mirror needs the labels of commits, which only the log has. It copies the range again.

      return pools.workIf(
          after.compareTo(feed.oldest()) < 0,
          () ->
              watch.mirror() == null
                  ? feed.watchWithHistory(watch.range(), after)
                  : feed.watch(watch.range(), after));
    } catch (StoreException e) {
      throw withRemedy(e);
    }
  }

  private static StoreException withRemedy(StoreException e) {
    return e.code() == ErrorCode.REVISION_PRUNED ? StoreErrors.watchTooLate(e) : e;
  }

  private static WatchJson goAway(Reason reason) {
    return new WatchJson.GoAway(reason, WatchOutput.RETRY_MS);
  }

  private final class Stream {
    private final ApiCall call;
    private final WatchRequest watch;
    private final Identity caller;

    private final WatchOutput out;
    private final WatchEncoder encoder;
    private final ByteBudget.Share share;

    /** The last revision that the client can resume from; -1 if it has none yet. */
    private long lastSentRevision = -1;

    private long snapshotEntries;

    Stream(ApiCall call, WatchRequest watch, Identity caller, WatchOutput out) {
      this.call = call;
      this.watch = watch;
      this.caller = caller;

      this.out = out;
      this.share = call.budget();
      this.encoder = new WatchEncoder(watch, caller.principal(), transactions, out, share);
    }

    /** Sends the requested events until the server has a reason to end the stream. */
    Reason send(Watcher watcher, Revision start) throws InterruptedException {
      Reason early =
          watch.start() instanceof WatchRequest.Start.Snapshot
              ? sendSnapshot(watcher, start)
              : null;
      return early == null ? streamCommits(watcher) : early;
    }

    /** Sends the entries. Returns null once all are sent, otherwise why the stream ends. */
    private @Nullable Reason sendSnapshot(Watcher watcher, Revision revision) {
      // A mirror copies expired keys too: this store may be a mirror that has yet to renew them.
      ReadPoint state =
          watch.mirror() == null
              ? transactions.withoutExpired(revision)
              : new ReadPoint.AtRevision(revision);
      Reason early =
          bulkheads.stream(() -> transactions.read(state, view -> sendEntries(watcher, view)));
      if (early == null) {
        out.write(new WatchJson.SnapshotEnd(revision.value(), snapshotEntries));
        out.flush();
        lastSentRevision = revision.value();
      }
      return early;
    }

    private @Nullable Reason sendEntries(Watcher watcher, ReadView view) {
      KeyRange rest = watch.range();
      while (rest != null) {
        FeedEndReason end = watcher.end();
        if (end != null) {
          return Reason.of(end);
        }
        if (!caller.hasSameRights()) {
          return Reason.ACCESS_CHANGED;
        }
        KeyRange from = rest;
        Step step = pools.next(() -> read(view, from));
        out.write(step.lines());
        share.resize(0);
        out.flush();
        rest = step.rest();
      }
      return null;
    }

    private Step read(ReadView view, KeyRange from) {
      boolean keysOnly = !watch.values();
      ScanPage page =
          view.scan(
              from, new ScanOptions(EntryStreamWriter.STEP_ENTRIES, LARGE_BYTES, false, keysOnly));
      share.add(page.heapBytes());
      List<WatchJson.Snapshot> lines =
          page.entries().stream()
              .filter(entry -> caller.principal().allows(Action.READ, KeyRange.single(entry.key())))
              .map(entry -> new WatchJson.Snapshot(EntryJson.of(entry, 0, keysOnly)))
              .toList();
      snapshotEntries += lines.size();
      return new Step(out.encode(lines, share), page.rest());
    }

    /** Sends commits and progress. */
    private Reason streamCommits(Watcher watcher) throws InterruptedException {
      while (true) {
        FeedEndReason end = watcher.end(); // before the last look, so that nothing is left out
        if (!caller.hasSameRights()) {
          return Reason.ACCESS_CHANGED;
        }
        boolean wasBehind = watcher.isBehind();
        BatchProgress taken = sendNext(watcher, wasBehind);
        if (end != null) {
          return Reason.of(end);
        }
        boolean isBehind = watcher.isBehind();
        if (wasBehind && !isBehind && taken.upTo() > lastSentRevision) {
          sendProgress(taken.upTo());
        }
        if (isBehind) {
          pause(watcherLimit.throttleNanos(taken.logBytes()), taken.upTo());
        } else {
          sendProgressIfDue(taken.upTo());
          Duration untilProgress = watch.progress().minusNanos(out.quietNanos());
          watcher.await(Collections.min(List.of(untilProgress, CHECK_INTERVAL)));
        }
      }
    }

    /** Takes and sends the next commits, without keeping references to them. */
    private BatchProgress sendNext(Watcher watcher, boolean isBehind) {
      share.resize(0);
      LongPredicate fitsBudget = bytes -> bytes <= 2 * LARGE_BYTES || share.tryAdd(bytes);
      Watcher.Batch batch =
          isBehind ? pools.next(() -> watcher.take(fitsBudget)) : watcher.take(fitsBudget);
      send(batch);
      share.resize(Math.min(share.bytes(), watcher.bufferBytes()));
      return new BatchProgress(batch.upTo(), batch.logBytes());
    }

    private void pause(long nanos, long upTo) throws InterruptedException {
      sendProgressIfDue(upTo);
      for (long left = nanos; left > 0; left -= CHECK_INTERVAL.toNanos()) {
        Thread.sleep(Duration.ofNanos(Math.min(left, CHECK_INTERVAL.toNanos())));
        sendProgressIfDue(upTo);
      }
    }

    /** Sends progress if it is due. Only such a write can detect that a client has disconnected. */
    private void sendProgressIfDue(long upTo) {
      long quietNanos = out.quietNanos();
      if (quietNanos >= watch.progress().toNanos()
          || (quietNanos >= CHECK_INTERVAL.toNanos() && call.isAbandoned())) {
        sendProgress(upTo);
      }
    }

    private void sendProgress(long upTo) {
      out.write(new WatchJson.Progress(upTo));
      out.flush();
      lastSentRevision = upTo;
    }

    private void send(Watcher.Batch batch) {
      int sent = 0;
      for (FeedEvent event : batch.events()) {
        if (encoder.write(event)) {
          sent++;
          lastSentRevision = event.revision();
        }
      }
      if (sent > 0) {
        out.flush();
        meters.sent(sent);
      }
    }
  }

  /**
   * One step of sending the entries of a snapshot.
   *
   * @param lines the encoded entries
   * @param rest what is left of the range, or null
   */
  private record Step(BudgetedJsonWriter lines, @Nullable KeyRange rest) {}

  /** The data of a {@link Watcher.Batch} that is still needed after its events are sent. */
  private record BatchProgress(long upTo, long logBytes) {}
}
