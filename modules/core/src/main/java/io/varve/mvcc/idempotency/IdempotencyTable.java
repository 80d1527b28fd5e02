package io.varve.mvcc.idempotency;

import static io.varve.mvcc.idempotency.IdempotencyRowCodec.rowBytes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.clock.ClockGap;
import io.varve.log.LogRecord;
import io.varve.memtable.ImmutableMemTables;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Invariant;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Stores the idempotency records of requests and transactions for clients that retry. Thread-safe.
 *
 * <p>Rows in {@code meta}; names are ASCII, integers big-endian, and every write is synced:
 *
 * <pre>
 * outcome/     id, 16 bytes                    | row of IdempotencyRecordCodec |
 * outcome-end/ ms at which it ends, 8 | id, 16 | bytes of the row, 8 |
 * outcome-total                                | records, 8 | bytes of their rows, 8 |
 * outcome-accounts                             | row of AccountTotals |
 * outcome-expired                              | the latest end of a removed record, ms, 8 |
 * </pre>
 */
public final class IdempotencyTable implements Table {
  /*
   * An idempotency record is a part of its commit: it is in the same log record, so either both survive a
   * crash or neither does. It is found as soon as the commit is ordered, visible or not, so a
   * caller must look at its revision. It stays in the heap, and counts as heap of the memtables,
   * until a flush writes its row, in the synced batch that comes before the flushed revision moves.
   * A start replays what was not flushed, idempotency records included; a flush that is done twice finds the
   * row of the same revision, or of a later one, and leaves it.
   *
   * An id may be used again, and the slot of a client is used for each of its calls. Of several
   * idempotency records of one id that are flushed together the newest gets a row, which replaces the
   * earlier row and its end row. A stored end row may also belong to an earlier use of its id, so the
   * expiry checks whether the row still ends at that time.
   */
  private static final MetaRow RECORDS = new MetaRow("outcome/");
  private static final MetaRow ENDS = new MetaRow("outcome-end/");
  private static final MetaRow TOTAL = new MetaRow("outcome-total");
  private static final MetaRow ACCOUNTS = new MetaRow("outcome-accounts");
  private static final MetaRow EXPIRED = new MetaRow("outcome-expired");

  /** Rows that one step of the expiry removes, unless their bytes end the step earlier. */
  private static final int STEP_ROWS = 1_000;

  private final StorageService storage;
  private final InstantSource clock;
  private final InstantSource expiryClock;

  /**
   * Idempotency records that have no row yet. Added under the commit lock, removed by the flush.
   */
  private final Map<IdempotencyId, CommittedIdempotencyRecord> recent = new ConcurrentHashMap<>();

  private final AtomicLong recentBytes = new AtomicLong();
  private final AccountTotals recentAccounts = new AccountTotals();
  private final AtomicLong expiredBytes = new AtomicLong();

  /**
   * When the full table last refused a write, or 0 if the expiry has run since. The expiry treats a
   * refusal like a commit, because a table that refuses every write would otherwise stay full.
   */
  private final AtomicLong refusedAtMs = new AtomicLong();

  /**
   * Held while rows are written, because the rows are counted. The maintenance lock is taken before
   * this lock. The lock is fair, so that a waiting flush runs between two steps of the expiry.
   */
  private final ReentrantLock writing = new ReentrantLock(true);

  /** The total in the row on disk. Written under {@link #writing}, read without it. */
  private volatile Total total;

  /** The accounts of the rows on disk. Replaced under {@link #writing}, read without it. */
  private volatile AccountTotals accounts;

  /**
   * The latest expiry time of any removed record. Raised under {@link #writing}, before the
   * removal.
   */
  private volatile long expiredUpToMs;

  /** The ranges of lost commits, whose idempotency records are ignored. */
  private final Supplier<List<LostRevisions>> lostRanges;

  record Total(long count, long bytes) {
    static final Total NONE = new Total(0, 0);

    Total plus(Total more) {
      return new Total(count + more.count, bytes + more.bytes);
    }

    byte[] encode() {
      return MetaRow.longs(count, bytes);
    }
  }

  /**
   * Opens the table.
   *
   * @param clock the clock of the store
   * @param expiryClock the clock by which records expire. In a cluster, this clock shows the time
   *     of the newest commit since the store was opened, and can therefore be far behind.
   */
  public IdempotencyTable(
      StorageService storage,
      InstantSource clock,
      InstantSource expiryClock,
      Supplier<List<LostRevisions>> lostRanges) {
    this.storage = storage;
    this.clock = clock;
    this.expiryClock = expiryClock;
    this.lostRanges = lostRanges;
    this.total = readTotal();
    this.accounts = readAccounts();
    this.expiredUpToMs = EXPIRED.getLong(storage);
  }

  /**
   * Returns the time of the table, in milliseconds since 1970. Every record that {@link #find} has
   * missed because it expired had expired by this time, even if the clock was set back since. The
   * time is never behind the clock of the store, so client ids can be issued and checked with it.
   */
  public long timeMs() {
    return Math.max(clock.millis(), Math.max(expiryClock.millis(), expiredUpToMs));
  }

  private Total readTotal() {
    byte[] row = TOTAL.get(storage);
    if (row == null) {
      return Total.NONE;
    }
    ByteBuffer fields = TOTAL.fields(row, 2 * Long.BYTES);
    return new Total(fields.getLong(), fields.getLong());
  }

  private AccountTotals readAccounts() {
    return AccountTotals.decode(ACCOUNTS.get(storage));
  }

  @Override
  public void apply(LogRecord logged) {
    for (IdempotencyRecord entry : logged.idempotencyRecords()) {
      var added = new CommittedIdempotencyRecord(entry, logged.revision(), logged.timeMs());
      recentAccounts.add(added);
      CommittedIdempotencyRecord before = recent.put(entry.id(), added);
      if (before != null) {
        recentAccounts.remove(before);
      }
      recentBytes.addAndGet(rowBytes(entry) - (before == null ? 0 : rowBytes(before.record())));
    }
  }

  /**
   * Returns the idempotency record with this id, or null if there is none or it has expired. The
   * commit of the record may not be visible yet, and may never become visible.
   */
  public @Nullable CommittedIdempotencyRecord find(IdempotencyId id) {
    CommittedIdempotencyRecord found = recent.get(id);
    if (found == null) {
      found = findRow(id);
    }
    return found == null || ClockGap.of(clock).isDue(found.keptUntilMs(), expiryMs())
        ? null
        : found;
  }

  /** A leader whose clock is ahead must not expire the records of this node. */
  private long expiryMs() {
    return Math.min(expiryClock.millis(), clock.millis());
  }

  /** Returns the flushed record with this id, even if it has expired, or null. */
  @Nullable CommittedIdempotencyRecord findRow(IdempotencyId id) {
    byte[] row = RECORDS.get(storage, rowKey(id));
    CommittedIdempotencyRecord found = row == null ? null : IdempotencyRowCodec.decodeRow(id, row);
    return found == null || isLost(found.revision()) ? null : found;
  }

  private boolean isLost(long revision) {
    return lostRanges.get().stream().anyMatch(range -> range.contains(revision));
  }

  /** Returns the total of the slots, or the total of all other records. */
  Total used(boolean ofSlots) {
    Total slots = accounts.ofSlots().plus(recentAccounts.ofSlots());
    return ofSlots ? slots : new Total(count() - slots.count(), bytes() - slots.bytes());
  }

  Total usedBy(IdempotencyAccount account) {
    return accounts.of(account).plus(recentAccounts.of(account));
  }

  /** Notes that a record was refused, and returns the ms until the first record expires. */
  long noteRefusal() {
    refusedAtMs.set(clock.millis());
    try (StorageIterator ends = ENDS.iterate(storage)) {
      ends.seekToFirst();
      return ends.valid() ? endOf(ends.key()).timeMs() - clock.millis() : 0;
    }
  }

  public long count() {
    return total.count() + recent.size();
  }

  /** Bytes of the rows of the idempotency records that are stored. */
  public long bytes() {
    return total.bytes() + recentBytes.get();
  }

  /** Bytes of the rows that have expired since the store was opened. */
  public long expiredBytes() {
    return expiredBytes.get();
  }

  @Override
  public void addRows(Flush flush) {
    Collection<CommittedIdempotencyRecord> flushed = newestOf(flush.memTables());
    flush.lock(writing);
    // Not the total in the heap: a write that reported a failure may have succeeded.
    Total before = readTotal();
    AccountTotals charged = readAccounts();
    Total next =
        flushed.stream()
            .map(entry -> put(flush.rows(), entry, charged))
            .reduce(before, Total::plus);
    if (!flushed.isEmpty()) {
      putTotals(flush.rows(), next, charged);
    }
    flush.whenWritten(() -> noteFlushed(flushed, next, charged));
  }

  private void noteFlushed(
      Collection<CommittedIdempotencyRecord> flushed, Total next, AccountTotals charged) {
    total = next;
    accounts = charged;
    for (CommittedIdempotencyRecord entry : flushed) {
      if (recent.remove(entry.record().id(), entry)) {
        recentBytes.addAndGet(-rowBytes(entry.record()));
        recentAccounts.remove(entry);
      }
    }
  }

  /**
   * Returns the newest idempotency record of each id, because earlier records of an id can no
   * longer be found.
   */
  private static Collection<CommittedIdempotencyRecord> newestOf(ImmutableMemTables immutable) {
    Map<IdempotencyId, CommittedIdempotencyRecord> newest = new LinkedHashMap<>();
    immutable.forEachRecord(
        logged -> {
          for (IdempotencyRecord entry : logged.idempotencyRecords()) {
            newest.put(
                entry.id(),
                new CommittedIdempotencyRecord(entry, logged.revision(), logged.timeMs()));
          }
        });
    return newest.values();
  }

  /**
   * Adds the rows of an idempotency record, unless these rows already exist. Returns the resulting
   * increase of the total.
   */
  private Total put(StorageBatch rows, CommittedIdempotencyRecord entry, AccountTotals charged) {
    IdempotencyId id = entry.record().id();
    byte[] before = RECORDS.get(storage, rowKey(id));
    Total replaced = Total.NONE;
    if (before != null) {
      CommittedIdempotencyRecord earlier = IdempotencyRowCodec.decodeRow(id, before);
      if (earlier.revision() >= entry.revision()) {
        return Total.NONE; // written by a flush that was cut short
      }
      ENDS.delete(rows, endKey(earlier));
      replaced = new Total(-1, -before.length);
      charged.remove(earlier);
    }
    charged.add(entry);
    byte[] row = IdempotencyRowCodec.encodeRow(entry);
    RECORDS.put(rows, rowKey(id), row);
    ENDS.put(rows, endKey(entry), MetaRow.longs(row.length));
    return replaced.plus(new Total(1, row.length));
  }

  /**
   * The progress of a rewrite.
   *
   * @param nextRow the row at which the next step begins, or null at the end
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Rewrite(byte @Nullable [] nextRow, long deleted) {
    static final Rewrite START = new Rewrite(RECORDS.key(), 0);

    boolean isDone() {
      return nextRow == null;
    }
  }

  /**
   * Takes the next step of a rewrite of the flushed records. A flush may run between two steps.
   *
   * @param content returns the new content of a record, which has the same length, or null to
   *     delete the record
   */
  Rewrite rewrite(Rewrite from, Function<CommittedIdempotencyRecord, byte @Nullable []> content) {
    writing.lock();
    try (var rows = new MeteredIterator(RECORDS.iterate(storage))) {
      StorageBatch changes = new StorageBatch();
      Total before = readTotal();
      Total next = before;
      AccountTotals charged = readAccounts();
      rows.seek(Objects.requireNonNull(from.nextRow()));
      for (int read = 0;
          rows.valid() && (read == 0 || !isStepFull(rows, read, changes));
          read++, rows.next()) {
        IdempotencyId id = IdempotencyId.read(RECORDS.suffix(rows.key(), IdempotencyId.BYTES));
        CommittedIdempotencyRecord stored = IdempotencyRowCodec.decodeRow(id, rows.value());
        byte[] wanted = content.apply(stored);
        if (wanted == null) {
          ENDS.delete(RECORDS.delete(changes, rowKey(id)), endKey(stored));
          charged.remove(stored);
          next = next.plus(new Total(-1, -rowBytes(stored.record())));
        } else if (!Arrays.equals(wanted, stored.record().content())) {
          RECORDS.put(
              changes, rowKey(id), IdempotencyRowCodec.encodeRow(withContent(stored, wanted)));
        }
      }
      write(changes, next, charged, !next.equals(before));
      expiredBytes.addAndGet(before.bytes() - next.bytes());
      return new Rewrite(
          rows.valid() ? rows.key() : null, from.deleted() + before.count() - next.count());
    } finally {
      writing.unlock();
    }
  }

  private static boolean isStepFull(MeteredIterator rows, int read, StorageBatch changes) {
    return read >= STEP_ROWS
        || rows.isStepFull()
        || changes.bytes() >= MeteredIterator.MAX_HELD_BYTES;
  }

  private static CommittedIdempotencyRecord withContent(
      CommittedIdempotencyRecord stored, byte[] content) {
    IdempotencyRecord old = stored.record();
    Invariant.check(
        content.length == old.content().length, "a redacted record must keep its length");
    return new CommittedIdempotencyRecord(
        new IdempotencyRecord(old.id(), old.keepMs(), old.account(), content),
        stored.revision(),
        stored.timeMs());
  }

  /**
   * Rewrites the content of all flushed records.
   *
   * @param redaction returns other content of the same length, or its argument to leave the record
   *     unchanged
   */
  public void redact(UnaryOperator<byte[]> redaction) {
    for (Rewrite at = Rewrite.START; !at.isDone(); ) {
      at = rewrite(at, stored -> redaction.apply(stored.record().content()));
    }
  }

  /** Removes expired idempotency records and returns how many. */
  public int expireOverdue() {
    long now = Math.max(expiryMs(), refusedAtMs.getAndSet(0));
    ClockGap gap = ClockGap.of(clock);
    return expire(0, gap.without(now))
        + (gap.equals(ClockGap.NONE) ? 0 : expire(gap.untilMs() + 1, now));
  }

  private int expire(long fromMs, long toMs) {
    int removed = 0;
    Step step;
    do {
      step = expireStep(fromMs, toMs);
      removed += step.removed();
    } while (step.isFull());
    return removed;
  }

  private record Step(int removed, long readBytes) {
    boolean isFull() {
      return removed >= STEP_ROWS || readBytes >= MeteredIterator.MAX_STEP_BYTES;
    }
  }

  private Step expireStep(long fromMs, long toMs) {
    writing.lock();
    try (StorageIterator ends = ENDS.iterate(storage)) {
      StorageBatch rows = new StorageBatch();
      Total before = readTotal();
      Total next = before;
      AccountTotals charged = readAccounts();
      Step step = new Step(0, 0);
      for (ends.seek(ENDS.key(fromMs)); !step.isFull() && ends.valid(); ends.next()) {
        End end = endOf(ends.key());
        if (end.timeMs() > toMs) {
          break;
        }
        int readBytes = removeIfEnded(rows, end, charged);
        ENDS.delete(rows, ends.key());
        next = next.plus(new Total(-1, -ENDS.longOf(ends.value())));
        step = new Step(step.removed() + 1, step.readBytes() + readBytes);
        expiredUpToMs = Math.max(expiredUpToMs, end.timeMs());
      }
      if (step.removed() > 0) {
        EXPIRED.set(rows, MetaRow.longs(expiredUpToMs));
        write(rows, next, charged, true);
        expiredBytes.addAndGet(before.bytes() - next.bytes());
      }
      return step;
    } finally {
      writing.unlock();
    }
  }

  /** Returns the bytes of the row that it read, which may belong to a later use of the id. */
  private int removeIfEnded(StorageBatch rows, End end, AccountTotals charged) {
    byte[] key = rowKey(end.id());
    byte[] row = RECORDS.get(storage, key);
    if (row == null) {
      return 0;
    }
    CommittedIdempotencyRecord stored = IdempotencyRowCodec.decodeRow(end.id(), row);
    if (stored.keptUntilMs() == end.timeMs()) {
      RECORDS.delete(rows, key);
      charged.remove(stored);
    }
    return row.length;
  }

  @GuardedBy("writing")
  private void write(StorageBatch rows, Total next, AccountTotals charged, boolean hasRecords) {
    if (hasRecords) {
      putTotals(rows, next, charged);
    }
    rows.writeTo(storage);
    total = next;
    accounts = charged;
  }

  private static void putTotals(StorageBatch rows, Total next, AccountTotals charged) {
    TOTAL.set(rows, next.encode());
    ACCOUNTS.set(rows, charged.encode(next.encode()));
  }

  private record End(long timeMs, IdempotencyId id) {}

  private static End endOf(byte[] key) {
    ByteBuffer fields = ENDS.suffix(key, Long.BYTES + IdempotencyId.BYTES);
    return new End(fields.getLong(), IdempotencyId.read(fields));
  }

  private static byte[] rowKey(IdempotencyId id) {
    return RECORDS.key(bytesOf(id));
  }

  private static byte[] endKey(CommittedIdempotencyRecord entry) {
    return ENDS.key(MetaRow.longs(entry.keptUntilMs()), bytesOf(entry.record().id()));
  }

  private static byte[] bytesOf(IdempotencyId id) {
    ByteBuffer bytes = ByteBuffer.allocate(IdempotencyId.BYTES);
    id.write(bytes);
    return bytes.array();
  }
}
