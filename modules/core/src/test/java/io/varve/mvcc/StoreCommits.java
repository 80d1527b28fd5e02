package io.varve.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.commit.CommitCallbacks;
import io.varve.commit.CommitTicket;
import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.model.history.Provenance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Short ways to commit to a store in tests, with nothing to be checked. */
@NullMarked
public final class StoreCommits {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private StoreCommits() {}

  /** Commits, and waits until readers see it; its revision. */
  public static long commit(MvccStore store, Write... writes) {
    return visible(order(store, writes));
  }

  /** Commits with an author or a message, and waits until readers see it; its revision. */
  public static long commit(MvccStore store, @Nullable Attribution attribution, WriteSet changes) {
    return visible(order(store, null, null, attribution, List.of(), changes));
  }

  /** Deletes a range and writes some keys, and waits until readers see it; its revision. */
  public static long deleteRange(MvccStore store, KeyRange range, Write... writes) {
    WriteSet changes = new WriteSet(List.of(range), List.of(writes), Set.of());
    return visible(order(store, null, null, null, List.of(), changes));
  }

  /** Commits an outcome without writes, and waits until readers see it; its revision. */
  public static long keep(MvccStore store, IdempotencyRecord record) {
    return visible(order(store, null, null, List.of(record)));
  }

  /** Gives a commit its place in the order, and does not wait until readers see it. */
  public static CommitTicket order(MvccStore store, Write... writes) {
    return order(store, null, null, List.of(), writes);
  }

  /** Orders a commit with an author or a message, and returns its revision without waiting. */
  public static Revision order(
      MvccStore store, @Nullable Attribution attribution, WriteSet changes) {
    return new Revision(
        order(store, null, null, attribution, List.of(), changes).logged().revision());
  }

  static CommitTicket order(
      MvccStore store,
      @Nullable String id,
      @Nullable String label,
      List<IdempotencyRecord> records,
      Write... writes) {
    return order(store, id, label, null, records, WriteSet.of(List.of(writes)));
  }

  private static CommitTicket order(
      MvccStore store,
      @Nullable String id,
      @Nullable String label,
      @Nullable Attribution attribution,
      List<IdempotencyRecord> records,
      WriteSet changes) {
    CommitTicket ticket;
    try {
      ticket =
          store
              .commits()
              .commit(
                  new Provenance(id, label, attribution),
                  store.commits().prepare(changes, records),
                  CommitCallbacks.BLIND,
                  TIMEOUT);
    } catch (InterruptedException e) {
      throw new AssertionError("a test was interrupted", e);
    }
    assertThat(ticket).isNotNull();
    return ticket;
  }

  /** Waits until readers see a commit; its revision. */
  static long visible(CommitTicket ticket) {
    assertThat(ticket.await()).as(() -> String.valueOf(ticket.cause())).isTrue();
    return ticket.logged().revision();
  }

  public static CommitLog log(MvccStore store) {
    return store.parts.log;
  }

  /** The records of the log above {@code revision}, whatever they change. */
  public static List<LogRecord> logged(MvccStore store, long revision) {
    List<LogRecord> records = new ArrayList<>();
    try (LogCursor cursor = store.parts.log.readAfter(revision)) {
      for (LogRecord next = cursor.next(); next != null; next = cursor.next()) {
        records.add(next);
      }
    }
    return records;
  }

  /** Ends the threads of a store whose files have been taken away, as if its process had ended. */
  static void end(MvccStore store) {
    try {
      store.abandon("The test has ended its process.");
    } catch (StoreException _) {
      // It cannot close what it does not have any more.
    }
  }

  /** Logs and applies records of a leader, as a follower does. */
  public static void replicate(MvccStore follower, List<LogRecord> records) {
    follower.replica().apply(records);
  }
}
