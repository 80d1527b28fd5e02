package io.varve.txn;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Entry;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.model.history.Provenance;
import io.varve.model.history.RevertSummary;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.coordination.CoordinationErrors;
import io.varve.mvcc.coordination.JobId;
import io.varve.mvcc.read.LatestVersionCheck;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.CommitRequest.Owner;
import io.varve.txn.KeyReservations.Reservation;
import io.varve.txn.append.GeneratedKeys;
import io.varve.txn.buffer.OwnWritesScan;
import io.varve.txn.buffer.TransactionBuffer;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.coordination.CoordinationCommit;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.coordination.NewJob;
import io.varve.txn.event.PhaseTimes;
import io.varve.txn.event.TransactionEnd;
import io.varve.txn.event.TransactionOutcome;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that reads one revision and buffers its writes until {@link #commit()}.
 *
 * <p>Used by one thread at a time; only {@link #expireIfOverdue()} may be called by other threads.
 * Must be closed, which rolls it back unless it was committed.
 */
public final class Transaction implements WriteView, AutoCloseable {
  /** The most seconds that a transaction gains by its size. */
  private static final long MAX_EXTRA_SECONDS = 300;

  private final TransactionOptions options;
  private final TransactionLimits limits;
  private final Snapshot snapshot;
  private final TransactionBuffer buffer;
  private final TransactionHeap.Share heap;
  private final TransactionHost host;
  private final long startNanos;
  private final boolean isTimed;
  private final Consumer<Transaction> onEnd;
  private final AtomicReference<TransactionState> state =
      new AtomicReference<>(TransactionState.ACTIVE);

  /**
   * The durations of the phases of this transaction's commit. One thread attempts the commit, and
   * the durations are reported when the transaction ends.
   */
  private PhaseTimes phases = PhaseTimes.NONE;

  private List<Conflict> conflicts = List.of();

  /** The priority of a closure that has conflicted too often, or null. */
  private @Nullable Reservation reservation;

  /** The author and the message of the commit, or null. */
  private @Nullable Attribution attribution;

  /** The result of {@link #effectiveWrites()} since the last write, or null. */
  private @Nullable WriteSet effective;

  /** Whether every deleted key is known to be stored, so that no key has to be read. */
  private boolean deletesOnlyStored;

  /**
   * Set by a revert that may write on behalf of the owner of a range. The permission no longer
   * applies if the transaction makes any further write.
   */
  private @Nullable OwnedWrites ownedWrites;

  private @Nullable StoreException writeRefusal;

  private record OwnedWrites(String owner, WriteSet writes) {}

  Transaction(
      TransactionOptions options,
      Snapshot snapshot,
      TransactionHost host,
      Consumer<Transaction> onEnd) {
    this.options = options;
    this.attribution = options.attribution();
    this.limits = host.limits();
    this.heap = host.heap().open();
    this.buffer =
        new TransactionBuffer(
            limits, options.isolation() == Isolation.SERIALIZABLE, heap::growFrom);
    this.snapshot = snapshot.reportingExpiries(buffer::dependOn);
    this.host = host;
    this.startNanos = host.nanoTime().getAsLong();
    this.onEnd = onEnd;
    this.isTimed = host.noteBegun();
  }

  public TransactionOptions options() {
    return options;
  }

  public TransactionState state() {
    return state.get();
  }

  @Override
  public Revision readRevision() {
    return snapshot.revision();
  }

  @Override
  public ReadPoint.AtRevision readPoint() {
    return new ReadPoint.AtRevision(snapshot.revision(), snapshot.readTimeMs());
  }

  @Override
  public @Nullable Entry get(Key key) {
    return find(key, true);
  }

  @Override
  public @Nullable Entry head(Key key) {
    return find(key, false);
  }

  private @Nullable Entry find(Key key, boolean withValue) {
    limits.check(key);
    requireActive();
    buffer.countOperation();
    resolveIncrement(key);
    return lookUp(key, withValue);
  }

  private @Nullable Entry lookUp(Key key, boolean withValue) {
    Write own = buffer.written(key);
    if (own != null) {
      Value value = visible(own);
      return value == null
          ? null
          : new Entry(
              key, withValue ? snapshot.resolve(key, value) : value.expiryOnly(), Revision.ZERO);
    }
    if (buffer.deletedKeys().contains(key)) {
      return null;
    }
    buffer.read(key);
    Entry entry = withValue ? snapshot.get(key) : snapshot.head(key);
    requireActive(); // had it expired meanwhile, the snapshot would not hold any more
    return entry;
  }

  /**
   * Returns the value of a write of this transaction, or null if the write is a delete or has
   * expired.
   */
  private @Nullable Value visible(Write own) {
    Value value = own.value();
    return value == null || value.isExpiredAt(snapshot.readTimeMs()) ? null : value;
  }

  @Override
  public ScanPage scan(KeyRange range, ScanOptions page) {
    requireActive();
    buffer.countOperation();
    return read(range, page);
  }

  /**
   * Removes and returns entries. Each entry counts as one operation, and no more entries are taken
   * than the limits allow.
   */
  @Override
  public ScanPage pop(KeyRange range, ScanOptions page) {
    requireWritable();
    int limit = Math.clamp((long) limits.maxOperations() - buffer.operations(), 1, page.limit());
    long bytes = Math.clamp(limits.maxBytes() - limits.maxKeyBytes(), 1, page.maxBytes());
    ScanPage found = read(range, new ScanOptions(limit, bytes, page.reverse(), page.keysOnly()));
    if (found.entries().isEmpty()) {
      buffer.countOperation();
    }
    found.entries().forEach(entry -> delete(entry.key()));
    return found;
  }

  private ScanPage read(KeyRange range, ScanOptions page) {
    buffer.incrementedIn(range).forEach(this::resolveIncrement);
    ScanPage found = new OwnWritesScan(snapshot, buffer).page(range, page);
    buffer.read(range, found.rest(), page.reverse());
    requireActive();
    return found;
  }

  @Override
  public KeyCount count(KeyRange range, long limit) {
    requireActive();
    buffer.countOperation();
    buffer.incrementedIn(range).forEach(this::resolveIncrement);
    KeyCount found = new OwnWritesScan(snapshot, buffer).count(range, limit);
    buffer.read(range, found.rest(), false);
    KeyRange covered = OwnWritesScan.covered(range, found.rest(), false);
    requireActive();
    long appended = buffer.appendsIn(covered).stream().filter(own -> visible(own) != null).count();
    return new KeyCount(found.keys() + appended, found.rest());
  }

  @Override
  public boolean hasChanged(KeyRange range, Revision since) {
    requireActive();
    buffer.countOperation();
    boolean changed =
        buffer.touches(range)
            || !buffer.appendsIn(range).isEmpty()
            || snapshot.hasChanged(range, since);
    buffer.read(range);
    requireActive();
    return changed;
  }

  @Override
  public void put(Key key, Value value) {
    limits.check(key);
    limits.check(value);
    beginWrite();
    buffer.write(key, value);
  }

  @Override
  public void increment(Key key, long delta) {
    limits.check(key);
    beginWrite();
    if (buffer.written(key) != null || buffer.deletedKeys().contains(key)) {
      addNow(key, delta); // the sum does not depend on other transactions
    } else {
      long earlier = buffer.increments().getOrDefault(key, 0L);
      buffer.setIncrement(key, DecimalValue.sum(key, earlier, delta));
    }
  }

  /** Turns the increment of a key, if it has one, into a read and a put. */
  private void resolveIncrement(Key key) {
    Long delta = buffer.increments().get(key);
    if (delta != null) {
      addNow(key, delta);
    }
  }

  private void addNow(Key key, long delta) {
    Value sum = DecimalValue.plus(key, lookUp(key, true), delta);
    effective = null;
    buffer.write(key, sum);
  }

  @Override
  public boolean touch(Key key, long expiresAtMs) {
    limits.check(key);
    beginWrite();
    resolveIncrement(key);
    Write own = buffer.written(key);
    Value renewed = null;
    if (own != null) {
      Value value = visible(own);
      renewed = value == null ? null : value.expiringAt(expiresAtMs);
    } else if (!buffer.deletedKeys().contains(key)) {
      buffer.read(key);
      renewed = snapshot.renew(key, expiresAtMs);
    }
    requireActive(); // had it expired meanwhile, the snapshot would not hold any more
    if (renewed == null) {
      buffer.countOperation();
      return false;
    }
    buffer.write(key, renewed);
    return true;
  }

  @Override
  public Key append(Key prefix, Value value) {
    limits.check(value);
    beginWrite();
    return buffer.append(prefix, value);
  }

  @Override
  public void delete(Key key) {
    limits.check(key);
    beginWrite();
    buffer.write(key, null);
  }

  /** Opens a check of the versions in its snapshot, which does not count as a read. */
  LatestVersionCheck checkVersions() {
    requireActive();
    return snapshot.checkVersions(KeyRange.ALL);
  }

  /**
   * Deletes a key that is known to exist in the snapshot, without reading the key and without
   * checking the current limit on key length. A transaction that calls this method must delete no
   * keys in any other way.
   */
  void deleteStored(Key key) {
    beginWrite();
    deletesOnlyStored = true;
    buffer.write(key, null);
  }

  @Override
  public void deleteRange(KeyRange range) {
    limits.check(range);
    beginWrite();
    if (!range.isEmpty()) {
      GeneratedKeys.requireInsideOrOutside(buffer.pendingKeys(), range, snapshot);
    }
    buffer.deleteRange(range);
  }

  @Override
  public JobId enqueue(NewJob job) {
    limits.check(job.value());
    requireWritable();
    JobId id = host.coordinator().newJobId();
    buffer.add(new CoordinationStep.Add(id, job));
    return id;
  }

  @Override
  public boolean tryStep(CoordinationStep step) {
    if (step.writes()) {
      requireWritable();
    } else {
      requireActive();
    }
    if (!host.coordinator().isPossible(step)) {
      return false;
    }
    if (step instanceof CoordinationStep.Fence fence
        && fence.token() > readRevision().value()
        && options.isolation() != Isolation.SERIALIZABLE) {
      throw forbidWrites(CoordinationErrors.beganBeforeLock(fence.name()));
    }
    buffer.add(step);
    return true;
  }

  @Override
  public StoreException forbidWrites(StoreException reason) {
    writeRefusal = reason;
    return reason;
  }

  @Override
  public RevertSummary revert(RevertRequest request, LongConsumer meter) {
    requireWritable();
    if (request.keys().ranges().stream().anyMatch(buffer::touches)) {
      throw new IllegalStateException("Cannot revert a range that this transaction has written.");
    }
    OwnedRange owned = buffer.hasWrites() ? null : host.committer().owners().revertible();
    RevertSummary summary = new RevertPlan(this, host, snapshot, request, owned, meter).run();
    if (request instanceof RevertRequest.ToState toState) {
      Key start = request.options().partStart();
      buffer.read(toState.range().intersection(new KeyRange(start, summary.next())));
    }
    if (!request.isDryRun()) {
      ownedWrites = owned == null ? null : new OwnedWrites(owned.owner(), effectiveWrites());
    }
    return summary;
  }

  @Override
  public <T> T dryRun(Supplier<T> work) {
    int start = buffer.savepoint();
    T result = work.get();
    var _ = host.committer().owners().check(effectiveWrites(), null, List.of());
    rollbackTo(start);
    return result;
  }

  /**
   * Commits the transaction. When this returns {@code Committed}, all writes are visible and as
   * durable as the settings promise. Throws {@code TRANSACTION_EXPIRED}, {@code
   * TRANSACTION_FINISHED} or, with {@code outcome: unknown}, {@code STORE_UNAVAILABLE}; the
   * transaction has then ended too. After {@code WRITE_STALL}, the transaction stays open and can
   * be committed again.
   */
  public CommitResult commit() {
    return commit(List.of());
  }

  /** Commits the transaction, and stores the idempotency records if and only if that succeeds. */
  public CommitResult commit(List<IdempotencyRecord> records) {
    return submit(records).await();
  }

  /** Orders the commit. The transaction ends when the result is awaited. */
  Pending<CommitResult> submit(List<IdempotencyRecord> records) {
    requireActive();
    if (!state.compareAndSet(TransactionState.ACTIVE, TransactionState.COMMITTING)) {
      throw refused();
    }
    try {
      return commitWritesOrRecords(records).then(this::awaitAndEnd);
    } catch (RuntimeException | Error e) {
      if (e instanceof StoreException refusal && refusal.code() == ErrorCode.WRITE_STALL) {
        state.set(TransactionState.ACTIVE); // nothing was written, and a retry may succeed soon
      } else {
        end(TransactionState.COMMITTING, TransactionOutcome.ERROR);
      }
      throw e;
    }
  }

  private CommitResult awaitAndEnd(Pending<CommitResult> commit) {
    TransactionOutcome outcome = TransactionOutcome.ERROR;
    try {
      CommitResult result = commit.await();
      conflicts = result instanceof CommitResult.Conflicted(var found) ? found : List.of();
      outcome =
          result instanceof CommitResult.Committed
              ? TransactionOutcome.COMMITTED
              : TransactionOutcome.CONFLICT;
      return result;
    } finally {
      end(TransactionState.COMMITTING, outcome);
    }
  }

  private Pending<CommitResult> commitWritesOrRecords(List<IdempotencyRecord> records) {
    WriteSet writes = effectiveWrites();
    long read = snapshot.revision().value();
    if (!writes.isEmpty() || buffer.changesJobs()) {
      if (writeRefusal != null) {
        throw writeRefusal;
      }
      if (options.isolation() == Isolation.SNAPSHOT && buffer.firstExpiry() != null) {
        dependOnWrittenKeysOnly();
      }
      phases = isTimed ? PhaseTimes.start(host.nanoTime()) : PhaseTimes.NONE;
      Owner owner =
          ownedWrites != null && ownedWrites.writes().equals(writes)
              ? new Owner(ownedWrites.owner(), null)
              : Owner.NONE;
      var provenance = new Provenance(options.id(), options.label(), attribution);
      var request =
          new CommitRequest(
              writes, records, provenance, buffer, snapshot, owner, phases, reservation);
      return host.committer().commit(request, this::coordinationRows);
    }
    if (buffer.hasWrites()) { // deletes of missing keys conflict as writes do
      List<Conflict> found = host.committer().conflicts(buffer, read);
      if (!found.isEmpty()) {
        return Pending.of(new CommitResult.Conflicted(found));
      }
    }
    CommitResult onlyRead = new CommitResult.Committed(snapshot.revision(), false, List.of());
    if (records.isEmpty()) {
      return Pending.of(onlyRead);
    }
    // In a commit of their own. After it, all that was read is visible: it was ordered earlier.
    var provenance = new Provenance(options.id(), options.label(), null);
    var request = CommitRequest.blind(WriteSet.NONE, records, provenance);
    Pending<CommitResult> commit = host.committer().commit(request, _ -> null);
    return commit.then(
        stored -> {
          var _ = stored.await();
          return onlyRead;
        });
  }

  private @Nullable CoordinationCommit coordinationRows(Consumer<CoordinationStep> refused) {
    return buffer.steps().isEmpty() ? null : host.coordinator().commitOf(buffer.steps(), refused);
  }

  /**
   * Limits the conflicts with expiries to the written keys. An expiry counts as a write, so under
   * SNAPSHOT isolation it conflicts only with a write of the same key.
   */
  private void dependOnWrittenKeysOnly() {
    buffer.forgetExpiries();
    for (Key key : buffer.keysWritten()) {
      var _ = snapshot.head(key); // reports the expiry
    }
  }

  /**
   * Returns the writes that change something. A delete of a key that is missing in the snapshot
   * creates no version, because the transaction commits only if no other transaction has written
   * the key since. The same holds for ranges. An expired key is deleted, so that no node with a
   * slower clock still shows it.
   */
  private WriteSet effectiveWrites() {
    WriteSet known = effective;
    if (known == null) {
      KeyRanges deleted = buffer.deletedKeys();
      List<KeyRange> ranges = new ArrayList<>(deleted.ranges());
      ranges.removeIf(range -> !snapshot.hasKeys(range));
      Snapshot stored = snapshot.asOf(Value.NEVER);
      List<Write> writes =
          buffer.writesWithoutDeletes(
              key -> !deletesOnlyStored && (deleted.contains(key) || stored.head(key) == null));
      known = WriteSet.of(ranges, writes, buffer.pendingWrites());
      effective = known;
    }
    return known;
  }

  /** Whether a commit would change anything. The transaction must be active. */
  public boolean hasWrites() {
    boolean has = !effectiveWrites().isEmpty() || buffer.changesJobs();
    requireActive(); // had it expired meanwhile, the snapshot would not hold any more
    return has;
  }

  /** Passes {@code action} all keys written so far, as single keys and deleted ranges. */
  public void forEachWritten(Consumer<KeyRange> action) {
    buffer.keysWritten().forEach(key -> action.accept(KeyRange.single(key)));
    buffer.pendingWrites().forEach(write -> action.accept(KeyRange.single(write.key())));
    buffer.deletedKeys().ranges().forEach(action);
    buffer.steps().stream()
        .filter(CoordinationStep::writes)
        .forEach(step -> action.accept(KeyRange.single(step.name().key())));
  }

  /**
   * Lets the commit of this transaction overtake younger reservations. The commit releases {@code
   * own} once it is ordered.
   */
  void commitWith(@Nullable Reservation own) {
    reservation = own;
  }

  /** Replaces the attribution of the options, for a caller that knows it only at the commit. */
  public void attributeTo(@Nullable Attribution changed) {
    attribution = changed;
  }

  /** See {@link TransactionBuffer#footprint}. */
  List<KeyRange> footprint() {
    return buffer.footprint();
  }

  /** The keys that the commit will generate, in their pending form. */
  public List<Key> pendingKeys() {
    return buffer.pendingKeys();
  }

  /** Estimated heap bytes of the reads and writes of this transaction. */
  long heapBytes() {
    return buffer.heapBytes();
  }

  /** Counts the exact heap of the reads and writes, even if this transaction is small. */
  public void countHeap() {
    var _ = heap.count(buffer.heapBytes());
  }

  /** The heap bytes that are counted for this transaction. Any thread may call this. */
  public long countedHeapBytes() {
    return heap.bytes();
  }

  /** The timeout, which includes the time that the transaction has gained by its size. */
  public Duration timeout() {
    long extraSeconds = options.isTimeoutFixed() ? 0 : heap.peakMegabytes();
    return options.timeout().plusSeconds(Math.min(extraSeconds, MAX_EXTRA_SECONDS));
  }

  /**
   * Runs {@code steps} atomically. If {@code steps} throws an exception, its writes are undone, but
   * its reads still count for conflicts.
   */
  public <T> T atomically(Function<WriteView, T> steps) {
    buffer.begin();
    try {
      return steps.apply(this);
    } catch (RuntimeException | Error e) {
      buffer.undo();
      effective = null;
      throw e;
    } finally {
      buffer.end();
    }
  }

  /**
   * Creates a savepoint for {@link #rollbackTo} and returns its number, from 1. Throws as {@link
   * #put} does.
   */
  public int savepoint() {
    requireWritable();
    buffer.countOperation();
    return buffer.savepoint();
  }

  /**
   * Undoes the writes after a savepoint and drops the later savepoints. The given savepoint is
   * kept. Reads still count for conflicts. Throws NOT_FOUND if there is no such savepoint.
   */
  public void rollbackTo(int savepoint) {
    beginWrite();
    buffer.rollbackTo(savepoint);
  }

  /** Rolls the transaction back. Throws if the transaction has already ended. */
  public void rollback() {
    requireActive();
    if (!end(TransactionState.ACTIVE, TransactionOutcome.ABORTED)) {
      throw refused();
    }
  }

  /**
   * Rolls back and returns true if the transaction is open for longer than its timeout. Any thread
   * may call this.
   */
  public boolean expireIfOverdue() {
    return ageNanos() > timeout().toNanos()
        && end(TransactionState.ACTIVE, TransactionOutcome.EXPIRED);
  }

  /** Rolls the transaction back if it is still open. Idempotent. */
  @Override
  public void close() {
    end(TransactionState.ACTIVE, TransactionOutcome.ABORTED);
  }

  private boolean end(TransactionState from, TransactionOutcome outcome) {
    TransactionState to =
        switch (outcome) {
          case COMMITTED -> TransactionState.COMMITTED;
          case CONFLICT -> TransactionState.CONFLICTED;
          case EXPIRED -> TransactionState.EXPIRED;
          case ABORTED, ERROR -> TransactionState.ROLLED_BACK;
        };
    if (!state.compareAndSet(from, to)) {
      return false;
    }
    snapshot.close();
    heap.release();
    onEnd.accept(this);
    host.noteEnded(
        new TransactionEnd(
            options, outcome, buffer.operations(), ageNanos(), isTimed, phases, conflicts));
    return true;
  }

  long ageNanos() {
    return host.nanoTime().getAsLong() - startNanos;
  }

  private void requireActive() {
    if (state.get() != TransactionState.ACTIVE || expireIfOverdue()) {
      throw refused();
    }
  }

  private void beginWrite() {
    requireWritable();
    effective = null;
  }

  private void requireWritable() {
    requireActive();
    if (options.isolation() == Isolation.READ_ONLY) {
      throw StoreErrors.malformed(
          "isolation", "The transaction is READ_ONLY. Begin one that may write.");
    }
  }

  private RuntimeException refused() {
    return state.get() == TransactionState.EXPIRED
        ? TransactionErrors.transactionExpired(timeout().toMillis())
        : TransactionErrors.transactionFinished();
  }
}
