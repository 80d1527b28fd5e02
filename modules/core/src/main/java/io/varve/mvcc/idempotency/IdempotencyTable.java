package io.varve.mvcc.idempotency;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.LogRecord;
import io.varve.log.codec.IdempotencyRecordCodec;
import io.varve.memtable.ImmutableMemTables;
import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Invariant;
import io.varve.model.TransactionErrors;
import io.varve.model.api.StoreException;
import io.varve.model.capacity.CallerShare;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.model.capacity.TableUsage;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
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

  private static final long LONGEST_RETRY_MS = 3_600_000;

  /**
   * The id of the record that orders a drop, and holds the time up to which records are dropped. As
   * an idempotency record, the order reaches every node through the log.
   */
  private static final IdempotencyId DROP_ORDER = IdempotencyId.of("varve", "drop");

  /** How long a node may be away and still follow an order. */
  private static final Duration DROP_ORDER_KEEP = Duration.ofDays(1);

  /** Roughly the size of the record with the outcome of a transaction. */
  private static final int OUTCOME_BYTES = 256;

  private final StorageService storage;
  private final InstantSource clock;
  private final InstantSource expiryClock;
  private final IdempotencyLimits limits;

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

  @GuardedBy("writing")
  private Drop drop = new Drop(0, null, 0);

  /**
   * The progress of the drop that the commit {@code revision} has ordered.
   *
   * @param nextRow the row at which the next step begins, or null at the end
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Drop(long revision, byte @Nullable [] nextRow, long dropped) {}

  private record Total(long count, long bytes) {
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
      IdempotencyLimits limits,
      Supplier<List<LostRevisions>> lostRanges) {
    this.storage = storage;
    this.clock = clock;
    this.expiryClock = expiryClock;
    this.limits = limits;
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
      recentBytes.addAndGet(bytesOf(entry) - (before == null ? 0 : bytesOf(before.record())));
    }
  }

  private static long bytesOf(IdempotencyRecord entry) {
    return IdempotencyRecordCodec.rowBytes(entry);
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
    return found == null || found.keptUntilMs() <= expiryClock.millis() ? null : found;
  }

  private @Nullable CommittedIdempotencyRecord findRow(IdempotencyId id) {
    byte[] row = RECORDS.get(storage, rowKey(id));
    CommittedIdempotencyRecord found =
        row == null ? null : IdempotencyRecordCodec.decodeRow(id, row);
    return found == null || isLost(found.revision()) ? null : found;
  }

  private boolean isLost(long revision) {
    return lostRanges.get().stream().anyMatch(range -> range.contains(revision));
  }

  /** Returns the account for the new idempotency keys and transaction outcomes of a caller. */
  public IdempotencyAccount requestsOf(String callerId) {
    return IdempotencyAccount.ofRequests(callerId);
  }

  /** Returns the account for the new slots of a caller's clients. */
  public IdempotencyAccount slotsOf(String callerId) {
    return IdempotencyAccount.ofSlots(callerId);
  }

  /**
   * Returns whether {@code account} may add a record. For slots, only the number of records is
   * checked, not their bytes.
   */
  public boolean hasCapacity(IdempotencyAccount account) {
    return account.isOfSlots()
        ? hasCount(account, limits.maxSlots())
        : hasCount(account, limits.maxCount()) && hasBytes(account, limits.maxBytes());
  }

  /** Throws {@code STORE_UNAVAILABLE} unless {@code account} may add a record. */
  public void requireCapacity(IdempotencyAccount account) {
    if (!hasCapacity(account)) {
      throw full(account);
    }
  }

  /**
   * Returns whether {@code account}, which is not of slots, may add a record although it will also
   * store the outcomes of {@code open} transactions.
   */
  public boolean hasCapacityBeside(IdempotencyAccount account, long open) {
    return hasCount(account, limits.maxCount(), open)
        && hasBytes(account, limits.maxBytes(), open * OUTCOME_BYTES);
  }

  /** Throws {@code STORE_UNAVAILABLE} unless {@link #hasCapacityBeside} holds. */
  public void requireCapacityBeside(IdempotencyAccount account, long open) {
    if (!hasCapacityBeside(account, open)) {
      throw full(account);
    }
  }

  /**
   * Throws as {@link #requireCapacity} does, but leaves a quarter of the bytes to small idempotency
   * records.
   */
  public void requireCapacityForLarge(IdempotencyAccount account) {
    if (!hasBytes(account, limits.maxBytes() - limits.maxBytes() / 4)) {
      throw full(account);
    }
  }

  /**
   * Returns whether the commit of a transaction may add a slot. Commits may exceed the limit by a
   * quarter, so that clients with slots can begin transactions while new slots are refused.
   */
  public boolean hasSlotForCommit(IdempotencyAccount slots) {
    return hasCount(slots, limits.maxSlots() + Math.ceilDiv(limits.maxSlots(), 4));
  }

  /** Returns whether {@code account} stays within its share if it adds {@code moreBytes}. */
  public boolean hasBytesFor(IdempotencyAccount account, long moreBytes) {
    return hasBytes(account, limits.maxBytes() - moreBytes);
  }

  private boolean hasCount(IdempotencyAccount account, long limit) {
    return hasCount(account, limit, 0);
  }

  private boolean hasCount(IdempotencyAccount account, long limit, long promised) {
    return CallerShare.allows(
        account.isAnonymous(),
        used(account.isOfSlots()).count() + promised,
        limit,
        () -> accounts.count(account) + recentAccounts.count(account) + promised);
  }

  private boolean hasBytes(IdempotencyAccount account, long limit) {
    return hasBytes(account, limit, 0);
  }

  private boolean hasBytes(IdempotencyAccount account, long limit, long promised) {
    return CallerShare.allows(
        account.isAnonymous(),
        used(account.isOfSlots()).bytes() + promised,
        limit,
        () -> accounts.bytes(account) + recentAccounts.bytes(account) + promised);
  }

  /** Returns the total of the slots, or the total of all other records. */
  private Total used(boolean ofSlots) {
    AccountTotals rows = accounts;
    long slots = rows.slotCount() + recentAccounts.slotCount();
    long slotBytes = rows.slotBytes() + recentAccounts.slotBytes();
    return ofSlots ? new Total(slots, slotBytes) : new Total(count() - slots, bytes() - slotBytes);
  }

  private StoreException full(IdempotencyAccount account) {
    refusedAtMs.set(clock.millis());
    Total used = used(account.isOfSlots());
    long retryAfterMs = Math.clamp(msToNextEnd(), 1, LONGEST_RETRY_MS);
    return account.isOfSlots()
        ? TransactionErrors.tooManySlots(limits.maxSlots(), retryAfterMs)
        : TransactionErrors.tooManyIdempotencyRecords(used.count(), used.bytes(), retryAfterMs);
  }

  /** Returns how full the table is, by each of its limits. Does not read the disk. */
  public List<TableUsage> usage() {
    Total requests = used(false);
    Total slots = used(true);
    String maxCount = "varve.idempotency.max-count";
    String maxBytes = "varve.idempotency.max-bytes";
    return List.of(
        new TableUsage("idempotency_records", requests.count(), limits.maxCount(), maxCount),
        new TableUsage("idempotency_bytes", requests.bytes(), limits.maxBytes(), maxBytes),
        new TableUsage("client_slots", slots.count(), limits.maxSlots(), maxBytes),
        new TableUsage("client_slot_bytes", slots.bytes(), limits.maxBytes(), maxBytes));
  }

  private long msToNextEnd() {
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
        recentBytes.addAndGet(-bytesOf(entry.record()));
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
      CommittedIdempotencyRecord earlier = IdempotencyRecordCodec.decodeRow(id, before);
      if (earlier.revision() >= entry.revision()) {
        return Total.NONE; // written by a flush that was cut short
      }
      ENDS.delete(rows, endKey(earlier));
      replaced = new Total(-1, -before.length);
      charged.remove(earlier);
    }
    charged.add(entry);
    byte[] row = IdempotencyRecordCodec.encodeRow(entry);
    RECORDS.put(rows, rowKey(id), row);
    ENDS.put(rows, endKey(entry), MetaRow.longs(row.length));
    return replaced.plus(new Total(1, row.length));
  }

  /**
   * Rewrites the content of flushed records. A flush may run between the steps of the rewrite.
   *
   * @param redaction returns other content of the same length, or its argument to leave the record
   *     unchanged
   */
  public void redact(UnaryOperator<byte[]> redaction) {
    byte[] from = RECORDS.key();
    while (from != null) {
      from = redactStep(from, redaction);
    }
  }

  /** Returns the row at which the next step begins, or null at the end. */
  private byte @Nullable [] redactStep(byte[] from, UnaryOperator<byte[]> redaction) {
    writing.lock();
    try (var rows = new MeteredIterator(RECORDS.iterate(storage))) {
      StorageBatch changed = new StorageBatch();
      rows.seek(from);
      for (int read = 0;
          isInStep(rows, read) && changed.bytes() < MeteredIterator.MAX_HELD_BYTES;
          read++, rows.next()) {
        CommittedIdempotencyRecord stored = decode(rows);
        IdempotencyId id = stored.record().id();
        byte[] content = redaction.apply(stored.record().content());
        if (!Arrays.equals(content, stored.record().content())) {
          Invariant.check(
              content.length == stored.record().content().length,
              "a redacted record must keep its length");
          var redacted =
              new IdempotencyRecord(
                  id, stored.record().keepMs(), stored.record().account(), content);
          RECORDS.put(
              changed,
              rowKey(id),
              IdempotencyRecordCodec.encodeRow(
                  new CommittedIdempotencyRecord(redacted, stored.revision(), stored.timeMs())));
        }
      }
      if (!changed.isEmpty()) {
        storage.write(changed);
      }
      return rows.valid() ? rows.key() : null;
    } finally {
      writing.unlock();
    }
  }

  /** Returns the record whose commit orders all nodes to drop the records above an age. */
  public IdempotencyRecord newDropOrder(Duration age) {
    CommittedIdempotencyRecord earlier = find(DROP_ORDER);
    long upToMs =
        Math.max(
            clock.millis() - age.toMillis(),
            earlier == null ? Long.MIN_VALUE : RECORDS.longOf(earlier.record().content()));
    return IdempotencyRecord.of(DROP_ORDER, DROP_ORDER_KEEP, MetaRow.longs(upToMs));
  }

  /**
   * Continues the drop of the newest order that has been flushed. All records before that order
   * have rows. Permanent records always stay.
   *
   * @param mayDrop tells by its content whether the order covers a record
   * @param maxSteps how many steps of 1,000 rows this call may take
   * @return the number of records that this node has dropped for the order so far
   */
  public long continueDrop(Predicate<byte[]> mayDrop, int maxSteps) {
    long dropped = 0;
    boolean isDone = false;
    for (int step = 0; step < maxSteps && !isDone; step++) {
      writing.lock();
      try {
        CommittedIdempotencyRecord order = findRow(DROP_ORDER);
        if (order == null) {
          return dropped;
        }
        if (order.revision() != drop.revision()) {
          drop = new Drop(order.revision(), RECORDS.key(), 0);
        }
        byte[] from = drop.nextRow();
        if (from != null) {
          drop = dropStep(order, from, mayDrop);
        }
        dropped = drop.dropped();
        isDone = drop.nextRow() == null;
      } finally {
        writing.unlock();
      }
    }
    return dropped;
  }

  @GuardedBy("writing")
  private Drop dropStep(CommittedIdempotencyRecord order, byte[] from, Predicate<byte[]> mayDrop) {
    long upToMs = RECORDS.longOf(order.record().content());
    try (var rows = new MeteredIterator(RECORDS.iterate(storage))) {
      StorageBatch deletes = new StorageBatch();
      Total before = readTotal();
      Total next = before;
      AccountTotals charged = readAccounts();
      rows.seek(from);
      for (int read = 0; isInStep(rows, read); read++, rows.next()) {
        CommittedIdempotencyRecord stored = decode(rows);
        if (stored.revision() < order.revision()
            && stored.timeMs() <= upToMs
            && stored.record().keepMs() != Long.MAX_VALUE
            && mayDrop.test(stored.record().content())) {
          RECORDS.delete(deletes, rowKey(stored.record().id()));
          ENDS.delete(deletes, endKey(stored));
          charged.remove(stored);
          next = next.plus(new Total(-1, -bytesOf(stored.record())));
        }
      }
      write(deletes, next, charged, !deletes.isEmpty());
      expiredBytes.addAndGet(before.bytes() - next.bytes());
      return new Drop(
          order.revision(),
          rows.valid() ? rows.key() : null,
          drop.dropped() + before.count() - next.count());
    }
  }

  private static boolean isInStep(MeteredIterator rows, int read) {
    return read < STEP_ROWS && rows.valid() && (read == 0 || !rows.isStepFull());
  }

  private static CommittedIdempotencyRecord decode(MeteredIterator row) {
    return IdempotencyRecordCodec.decodeRow(
        IdempotencyId.read(RECORDS.suffix(row.key(), IdempotencyId.BYTES)), row.value());
  }

  /** Removes expired idempotency records and returns how many. */
  public int expireOverdue() {
    long now = Math.max(expiryClock.millis(), refusedAtMs.getAndSet(0));
    int removed = 0;
    Step step;
    do {
      step = expireStep(now);
      removed += step.removed();
    } while (step.isFull());
    return removed;
  }

  private record Step(int removed, long readBytes) {
    boolean isFull() {
      return removed >= STEP_ROWS || readBytes >= MeteredIterator.MAX_STEP_BYTES;
    }
  }

  private Step expireStep(long now) {
    writing.lock();
    try (StorageIterator ends = ENDS.iterate(storage)) {
      StorageBatch rows = new StorageBatch();
      Total before = readTotal();
      Total next = before;
      AccountTotals charged = readAccounts();
      Step step = new Step(0, 0);
      for (ends.seekToFirst(); !step.isFull() && ends.valid(); ends.next()) {
        End end = endOf(ends.key());
        if (end.timeMs() > now) {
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
    CommittedIdempotencyRecord stored = IdempotencyRecordCodec.decodeRow(end.id(), row);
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
