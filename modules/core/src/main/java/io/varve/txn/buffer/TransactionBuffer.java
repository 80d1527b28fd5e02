package io.varve.txn.buffer;

import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.log.packed.WriteMap;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.RevisionKey;
import io.varve.model.TransactionErrors;
import io.varve.model.Value;
import io.varve.mvcc.expiry.Expiry;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.options.TransactionLimits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reads and writes of a transaction: the last write of each key, and the keys and ranges that
 * the commit has to check. Used by one thread.
 */
public final class TransactionBuffer {
  /** Heap bytes of a write or read besides its data: objects and table entries. */
  private static final int OVERHEAD_BYTES = 150;

  private static final int MAX_RESERVED_KEYS = 16_000;

  /**
   * The maximum number of deleted ranges. The number is limited because every read, and every
   * conflict check with this transaction, examines each deleted range.
   */
  private static final int MAX_DELETED_RANGES = 100;

  /**
   * The maximum number of ranges read, of generated keys, of increments, and of steps on locks and
   * jobs. They are objects, and a commit works on each of them while it holds a lock.
   */
  private static final int MAX_OBJECTS = 10_000;

  private static final Value LONGEST_SUM = Value.of(Long.toString(Long.MIN_VALUE));

  private final TransactionLimits limits;
  private final LongConsumer beforeGrowth;
  private final boolean tracksReads;
  private final WriteMap writes = new WriteMap();

  /** Has no values. */
  private final WriteMap keysRead = new WriteMap();

  private final List<KeyRange> rangesRead = new ArrayList<>();

  /** Ranges that were deleted. The remaining writes in such a range were made after the delete. */
  private final List<KeyRange> deletedRanges = new ArrayList<>();

  /** {@link #deletedRanges} as a set of keys. */
  private KeyRanges deletedKeys = KeyRanges.NONE;

  /** Puts whose keys the commit generates, including puts that a range delete has undone since. */
  private final List<Append> appends = new ArrayList<>();

  /** What the commit adds to each key. These keys are neither written nor in a deleted range. */
  private final NavigableMap<Key, Long> increments = new TreeMap<>();

  private final Set<CoordinationStep> steps = new LinkedHashSet<>();

  /** A range that covers all ranges of which only a part was read, or null. */
  private @Nullable KeyRange partlyRead;

  /** The earliest expiry of a key that was read, or null. */
  private @Nullable Expiry firstExpiry;

  private int operations;

  /** The bytes of the appended puts, the increments and the steps. */
  private long otherBytes;

  private long readBytes;

  /**
   * The actions that undo each change since {@link #begin} or the first savepoint, newest last.
   * Null outside of a step if there is no savepoint.
   */
  private @Nullable List<Runnable> journal;

  /** Where the current step begins, or null. */
  private @Nullable Position stepStart;

  private final List<Position> savepoints = new ArrayList<>();

  /**
   * Whether the journal has a {@linkplain WriteMap#mark mark} since the newest step or savepoint
   * began. The mark stands for all new keys, which are most writes of a large transaction.
   */
  private boolean isMarked;

  /** Heap bytes of the replaced writes. */
  private long undoBytes;

  /** A place in the journal, and the value of {@link #undoBytes} there. */
  private record Position(int entries, long bytes) {}

  /**
   * A put under its pending key.
   *
   * @param rangesBefore how many of the deleted ranges were deleted before this put
   */
  private record Append(Write write, int rangesBefore) {}

  /** Passes the heap bytes to {@code beforeGrowth} before each operation, which it may refuse. */
  public TransactionBuffer(
      TransactionLimits limits, boolean tracksReads, LongConsumer beforeGrowth) {
    this.beforeGrowth = beforeGrowth;
    this.limits = limits;
    this.tracksReads = tracksReads;
  }

  /** Counts an operation, or throws {@code TRANSACTION_TOO_LARGE} without counting it. */
  public void countOperation() {
    limits.checkOperations(operations + 1, this::heapBytes);
    beforeGrowth.accept(heapBytes());
    operations++;
  }

  public int operations() {
    return operations;
  }

  public void write(Key key, @Nullable Value value) {
    Write write = new Write(key, value);
    if (bytes() + write.bytes() > Math.min(limits.maxBytes(), TransactionLimits.MAX_BYTES)) {
      limits.checkBytes(bytes() + write.bytes() - bytes(writes.get(key)));
    }
    countOperation();
    dropIncrement(key);
    if (journal != null && !isMarked && writes.keyNumbers() > 0) {
      int mark = writes.mark();
      note(null, () -> writes.forgetSince(mark));
      isMarked = true;
    }
    int numbers = writes.keyNumbers();
    Write before = writes.set(key, write);
    if (!isMarked || writes.keyNumbers() == numbers) {
      note(before, () -> writes.set(key, before));
    }
  }

  /** Sets what the commit adds to a key that this transaction has neither written nor deleted. */
  public void setIncrement(Key key, long delta) {
    if (!increments.containsKey(key)) {
      requireRoom(increments.size(), "incremented keys");
      limits.checkBytes(bytes() + incrementBytes(key));
    }
    countOperation();
    Long before = replaceIncrement(key, delta);
    note(null, () -> replaceIncrement(key, before));
  }

  private void dropIncrement(Key key) {
    if (increments.containsKey(key)) {
      Long before = replaceIncrement(key, null);
      note(null, () -> replaceIncrement(key, before));
    }
  }

  private @Nullable Long replaceIncrement(Key key, @Nullable Long delta) {
    Long before = delta == null ? increments.remove(key) : increments.put(key, delta);
    otherBytes += incrementBytes(key) * ((delta == null ? 0 : 1) - (before == null ? 0 : 1));
    return before;
  }

  private static long incrementBytes(Key key) {
    return new Write(key, LONGEST_SUM).bytes();
  }

  /** What the commit adds to each key. The caller must not change the map. */
  public Map<Key, Long> increments() {
    return increments;
  }

  /** The incremented keys of a range. */
  public List<Key> incrementedIn(KeyRange range) {
    return increments.isEmpty()
        ? List.of()
        : increments.tailMap(range.first()).keySet().stream().takeWhile(range::contains).toList();
  }

  /** The writes that the commit completes: the appends, and then a stand-in for each sum. */
  public List<Write> pendingWrites() {
    if (increments.isEmpty()) {
      return appends();
    }
    List<Write> pending = new ArrayList<>(appends());
    increments.keySet().forEach(key -> pending.add(new Write(key, LONGEST_SUM)));
    return pending;
  }

  private static void requireRoom(int count, String what) {
    if (count >= MAX_OBJECTS) {
      throw TransactionLimits.transactionTooLarge(what + " long", MAX_OBJECTS, count + 1);
    }
  }

  /** The bytes of the keys and values that the transaction writes. */
  private long bytes() {
    return writes.bytes() + otherBytes;
  }

  /** Adds {@code undo} to the journal, which thereby keeps the write {@code kept} in the heap. */
  private void note(@Nullable Write kept, Runnable undo) {
    if (journal != null) {
      journal.add(undo);
      undoBytes += OVERHEAD_BYTES + bytes(kept);
    }
  }

  /** Deletes a range, including this transaction's writes in the range. */
  public void deleteRange(KeyRange range) {
    if (deletedRanges.size() >= MAX_DELETED_RANGES) {
      throw TransactionLimits.transactionTooLarge(
          "deleted ranges long", MAX_DELETED_RANGES, deletedRanges.size() + 1);
    }
    countOperation();
    incrementedIn(range).forEach(this::dropIncrement);
    for (Key key : keysWrittenIn(range)) {
      Write before = writes.set(key, null);
      note(before, () -> writes.set(key, before));
    }
    if (!range.isEmpty()) {
      KeyRanges before = deletedKeys;
      note(
          null,
          () -> {
            deletedRanges.removeLast();
            deletedKeys = before;
          });
      deletedRanges.add(range);
      deletedKeys = KeyRanges.of(deletedRanges);
      readBytes += bytes(range); // not subtracted if the delete is undone, as for reads
    }
  }

  private Iterable<Key> keysWrittenIn(KeyRange range) {
    var keys = new WriteMap();
    writtenIn(range, false).forEachRemaining(own -> keys.put(own.key(), null));
    return keys.keys();
  }

  private static long bytes(KeyRange range) {
    return OVERHEAD_BYTES
        + (range.start() == null ? 0L : range.start().length())
        + (range.end() == null ? 0L : range.end().length());
  }

  /** The keys that were deleted with ranges; some may have been written since. */
  public KeyRanges deletedKeys() {
    return deletedKeys;
  }

  /** Whether the transaction has written or deleted a key of {@code range}. */
  public boolean touches(KeyRange range) {
    return (!writes.isEmpty() && writtenIn(range, false).hasNext())
        || deletedKeys().touch(range)
        || !incrementedIn(range).isEmpty();
  }

  /** Adds a put whose key the commit generates, and returns the pending key. */
  public Key append(Key prefix, Value value) {
    requireRoom(appends.size(), "keys made of the revision");
    Write write = new Write(RevisionKey.pending(prefix, appends.size()), value);
    limits.check(write.key());
    limits.checkBytes(bytes() + write.bytes());
    countOperation();
    note(write, () -> otherBytes -= appends.removeLast().write().bytes());
    appends.add(new Append(write, deletedRanges.size()));
    otherBytes += write.bytes();
    return write.key();
  }

  /** The puts whose keys the commit generates, in order and numbered without a gap. */
  public List<Write> appends() {
    if (appends.isEmpty()) {
      return List.of();
    }
    List<Write> left = new ArrayList<>(appendsIn(KeyRange.ALL));
    if (left.size() < appends.size()) {
      for (int i = 0; i < left.size(); i++) {
        left.set(i, new Write(RevisionKey.renumber(left.get(i).key(), i), left.get(i).value()));
      }
    }
    return List.copyOf(left);
  }

  /** The puts whose pending keys are in {@code range}, and that no later range has deleted. */
  public List<Write> appendsIn(KeyRange range) {
    return appends.stream()
        .filter(append -> range.contains(append.write().key()) && !isDeleted(append))
        .map(Append::write)
        .toList();
  }

  private boolean isDeleted(Append append) {
    return deletedRanges.subList(append.rangesBefore(), deletedRanges.size()).stream()
        .anyMatch(range -> range.contains(append.write().key()));
  }

  /** The pending keys of {@link #appends}. */
  public List<Key> pendingKeys() {
    return appends.isEmpty() ? List.of() : appends().stream().map(Write::key).toList();
  }

  /** Adds a step, unless the transaction has it already. Like a read, a fence is never undone. */
  public void add(CoordinationStep step) {
    requireRoom(steps.size(), "steps on jobs and locks");
    limits.checkBytes(bytes() + step.bytes());
    countOperation();
    if (steps.add(step)) {
      otherBytes += step.bytes();
      if (step.writes()) {
        note(
            null,
            () -> {
              steps.remove(step);
              otherBytes -= step.bytes();
            });
      }
    }
  }

  /** The steps on locks and queues, in order. */
  public Set<CoordinationStep> steps() {
    return steps;
  }

  /** Whether a step changes a queue. */
  public boolean changesJobs() {
    return !steps.isEmpty() && steps.stream().anyMatch(CoordinationStep::writes);
  }

  public @Nullable Write written(Key key) {
    return writes.get(key);
  }

  /** This transaction's writes in a range, by key. */
  Iterator<Write> writtenIn(KeyRange range, boolean reverse) {
    return writes.in(range, reverse);
  }

  public void read(Key key) {
    if (tracksReads && keysRead.get(key) == null) {
      keysRead.put(key, null);
    }
  }

  public void read(KeyRange range) {
    if (tracksReads && !range.isEmpty()) {
      requireRoom(rangesRead.size(), "scans and counts");
      rangesRead.add(range);
      readBytes += bytes(range);
    }
  }

  /**
   * Notes a read of {@code range} that stopped before {@code rest}, or at the end if {@code rest}
   * is null.
   */
  public void read(KeyRange range, @Nullable KeyRange rest, boolean reverse) {
    read(OwnWritesScan.covered(range, rest, reverse));
    if (tracksReads && rest != null) {
      List<KeyRange> both =
          KeyRanges.of(partlyRead == null ? List.of(range) : List.of(partlyRead, range)).ranges();
      partlyRead = new KeyRange(both.getFirst().start(), both.getLast().end());
    }
  }

  /**
   * Returns the keys on which another attempt may conflict. If only a part of a range was read, the
   * result includes the whole range, because that part moves as keys are deleted.
   */
  public List<KeyRange> footprint() {
    List<KeyRange> used = new ArrayList<>(rangesRead);
    used.addAll(deletedRanges);
    addFootprint(keysRead, used);
    addFootprint(writes, used);
    if (partlyRead != null) {
      used.add(partlyRead);
    }
    return used;
  }

  /** Many keys count as the range that they span. */
  private static void addFootprint(WriteMap keys, List<KeyRange> used) {
    if (keys.size() > MAX_RESERVED_KEYS && keys.toList() instanceof SortedWrites run) {
      used.add(run.summary().keys());
    } else {
      keys.keys().forEach(key -> used.add(KeyRange.single(key)));
    }
  }

  /** Notes that a key was read which has yet to expire. */
  public void dependOn(Expiry expiry) {
    if (firstExpiry == null || expiry.atMs() < firstExpiry.atMs()) {
      firstExpiry = expiry;
    }
  }

  /** The expiry that the commit must precede, or null. */
  public @Nullable Expiry firstExpiry() {
    return firstExpiry;
  }

  public void forgetExpiries() {
    firstExpiry = null;
  }

  /** Begins a step, whose writes {@link #undo()} can undo. Steps do not nest. */
  public void begin() {
    if (stepStart != null) {
      throw new IllegalStateException(
          "Cannot begin an atomic step: the previous one has not ended.");
    }
    stepStart = markPosition();
  }

  private Position markPosition() {
    if (journal == null) {
      journal = new ArrayList<>();
    }
    isMarked = false;
    return new Position(journal.size(), undoBytes);
  }

  public void undo() {
    if (stepStart == null) {
      throw new IllegalStateException("There is no atomic step to undo; call begin first.");
    }
    undoTo(stepStart);
  }

  private void undoTo(Position position) {
    List<Runnable> all = Objects.requireNonNull(journal);
    while (all.size() > position.entries()) {
      all.removeLast().run();
    }
    undoBytes = position.bytes();
    isMarked = false;
  }

  public void end() {
    stepStart = null;
    if (savepoints.isEmpty()) {
      journal = null;
      undoBytes = 0;
      isMarked = false;
      writes.dropMarks();
    }
  }

  /** Creates a savepoint and returns its number, from 1. */
  public int savepoint() {
    savepoints.add(markPosition());
    return savepoints.size();
  }

  /**
   * Undoes the writes after a savepoint and drops the later savepoints. Throws {@code NOT_FOUND}.
   */
  public void rollbackTo(int savepoint) {
    if (savepoint < 1 || savepoint > savepoints.size()) {
      throw TransactionErrors.savepointNotFound(savepoint);
    }
    undoTo(savepoints.get(savepoint - 1));
    savepoints.subList(savepoint, savepoints.size()).clear();
  }

  private static long bytes(@Nullable Write write) {
    return write == null ? 0 : write.bytes();
  }

  /** Estimated heap bytes of all reads and writes. */
  public long heapBytes() {
    return writes.heapBytes()
        + keysRead.heapBytes()
        + otherBytes
        + readBytes
        + undoBytes
        + (long) OVERHEAD_BYTES
            * (appends.size() + increments.size() + steps.size() + savepoints.size());
  }

  public boolean hasWrites() {
    return !writes.isEmpty()
        || !appends.isEmpty()
        || !increments.isEmpty()
        || !deletedRanges.isEmpty();
  }

  public boolean isRead(Key key) {
    return keysRead.get(key) != null;
  }

  public Iterable<Key> keysWritten() {
    return writes.keys();
  }

  public Iterable<Key> keysRead() {
    return keysRead.keys();
  }

  /** Returns a key of a range that was written, or read alone; null if there is none. */
  public @Nullable Key anyKeyIn(KeyRange range) {
    Iterator<Write> own = writes.in(range, false);
    own = own.hasNext() ? own : keysRead.in(range, false);
    return own.hasNext() ? own.next().key() : null;
  }

  /** The number of keys written plus the number of single keys read. */
  public int keyCount() {
    return writes.size() + keysRead.size();
  }

  public List<KeyRange> rangesRead() {
    return rangesRead;
  }

  /** Returns the writes, without the deletes of some keys. */
  public List<Write> writesWithoutDeletes(Predicate<Key> isDropped) {
    return writes.toListWithoutDeletes(isDropped);
  }
}
