package io.varve.txn.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.log.packed.WriteMap;
import io.varve.model.Entry;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Attribution;
import io.varve.mvcc.StoreCommits;
import io.varve.txn.CommitResult;
import io.varve.txn.Executed;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TestManager;
import io.varve.txn.Transaction;
import io.varve.txn.TransactionState;
import io.varve.txn.WriteView;
import io.varve.txn.bulk.AdaptiveBatchChunk;
import io.varve.txn.bulk.AdaptiveBatchReport;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.conflict.ConflictKind;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Transactions of every isolation, several open at once, closures and bulk loads. */
final class SimulatedTransactions {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** What a closure throws that gives up. */
  private static final class GivenUp extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final Simulation sim;
  private final Random random;
  private final ModelStore model;

  /** Memtables that were flushed since the store was opened: last revision and bytes. */
  private final List<long[]> flushedMemTables = new ArrayList<>();

  SimulatedTransactions(Simulation sim) {
    this.sim = sim;
    this.random = sim.random;
    this.model = sim.model;
  }

  private StoreTransactionManager manager() {
    return sim.store.manager();
  }

  void opened() {
    flushedMemTables.clear();
  }

  void flushed(long lastRevision, long bytes) {
    flushedMemTables.add(new long[] {lastRevision, bytes});
  }

  // Interactive transactions.

  void begin() {
    Isolation isolation = List.of(Isolation.values()).get(random.nextInt(5) / 2);
    boolean past = isolation == Isolation.READ_ONLY && random.nextInt(3) > 0;
    long revision = past ? model.someRevision(random) : model.visible();
    ReadPoint point = past ? new ReadPoint.AtRevision(new Revision(revision)) : ReadPoint.LATEST;
    sim.note(isolation + " at " + revision);
    ErrorCode refusal =
        sim.open.size() == Simulation.MAX_OPEN
            ? ErrorCode.TOO_MANY_TRANSACTIONS
            : past ? sim.refusal(revision) : null;
    TransactionOptions options = TransactionOptions.DEFAULTS.with(isolation).with(TIMEOUT);
    Simulation.Outcome<Transaction> outcome = sim.attempt(() -> manager().begin(options, point));
    assertThat(outcome.code()).isEqualTo(refusal);
    if (refusal == null && past && !sim.exactAt(revision).equals(KeyRanges.ALL)) {
      try (Transaction partial = outcome.get()) {
        StoreFailure.expect(
            ErrorCode.REVISION_PRUNED, () -> partial.scan(KeyRange.ALL, ScanOptions.first(1)));
      }
    } else if (refusal == null) {
      Transaction real = outcome.get();
      assertThat(real.readRevision().value()).isEqualTo(revision);
      long deadline = sim.clock.nanoTime() + TIMEOUT.toNanos();
      long timeMs = past ? Value.NEVER : sim.clock.millis();
      sim.open.add(
          new Simulation.Open(real, new ModelTransaction(isolation, revision, timeMs, deadline)));
    } else {
      sim.count(refusal.name());
    }
  }

  private Simulation.@Nullable Open some() {
    return sim.open.isEmpty() ? null : sim.open.get(random.nextInt(sim.open.size()));
  }

  /** Expects what an overdue transaction answers, and forgets it. */
  private boolean isExpired(Simulation.Open transaction, @Nullable ErrorCode code) {
    if (sim.clock.nanoTime() <= transaction.twin().deadlineNanos) {
      return false;
    }
    assertThat(code).as("an overdue transaction").isEqualTo(ErrorCode.TRANSACTION_EXPIRED);
    assertThat(transaction.real().state()).isEqualTo(TransactionState.EXPIRED);
    sim.open.remove(transaction);
    sim.count("TRANSACTION_EXPIRED");
    return true;
  }

  void step() {
    Simulation.Open transaction = some();
    if (transaction == null) {
      return;
    }
    sim.note(transaction.twin().isolation + " of " + transaction.twin().snapshot);
    switch (random.nextInt(12)) {
      case 0, 1 -> get(transaction);
      case 2, 3, 4, 5 -> write(transaction);
      case 6, 7 -> scan(transaction);
      case 8 -> count(transaction);
      case 9 -> savepoint(transaction);
      case 10 -> deleteRange(transaction);
      default -> rollbackToSavepoint(transaction);
    }
  }

  private void get(Simulation.Open transaction) {
    Key key = sim.someKey();
    boolean isHead = random.nextInt(3) == 0;
    sim.note((isHead ? "head " : "get ") + key);
    Transaction real = transaction.real();
    ModelTransaction twin = transaction.twin();
    Simulation.Outcome<Optional<Entry>> outcome =
        sim.attempt(() -> Optional.ofNullable(isHead ? real.head(key) : real.get(key)));
    if (isExpired(transaction, outcome.code()) || isTooLong(twin, outcome.code())) {
      return;
    }
    twin.operations++;
    Entry expected = twin.get(model, key);
    assertThat(outcome.get().orElse(null))
        .as("get %s", key)
        .isEqualTo(isHead ? ModelTransaction.head(expected) : expected);
  }

  private boolean isTooLong(ModelTransaction twin, @Nullable ErrorCode code) {
    if (twin.operations < Simulation.MAX_OPERATIONS) {
      return false;
    }
    assertThat(code).isEqualTo(ErrorCode.TRANSACTION_TOO_LARGE);
    return true;
  }

  private void scan(Simulation.Open transaction) {
    ModelTransaction twin = transaction.twin();
    boolean goOn = twin.rest != null && random.nextBoolean();
    boolean reverse = goOn ? twin.restReverse : random.nextBoolean();
    KeyRange range = goOn && twin.rest != null ? twin.rest : sim.someRange();
    ScanOptions options =
        new ScanOptions(
            1 + random.nextInt(5),
            random.nextInt(3) == 0 ? 1 + random.nextInt(80) : Long.MAX_VALUE,
            reverse);
    sim.note("scan " + range + " " + options);
    Simulation.Outcome<ScanPage> outcome =
        sim.attempt(() -> transaction.real().scan(range, options));
    if (isExpired(transaction, outcome.code()) || isTooLong(twin, outcome.code())) {
      return;
    }
    twin.operations++;
    ScanPage page = outcome.get();
    checkPage(twin, range, options, page);
    twin.rest = page.rest();
    twin.restReverse = reverse;
  }

  private void count(Simulation.Open transaction) {
    ModelTransaction twin = transaction.twin();
    KeyRange range = sim.someRange();
    long limit = random.nextBoolean() ? Long.MAX_VALUE : 1 + random.nextInt(5);
    sim.note("count " + range + " up to " + limit);
    Simulation.Outcome<KeyCount> outcome =
        sim.attempt(() -> transaction.real().count(range, limit));
    if (isExpired(transaction, outcome.code()) || isTooLong(twin, outcome.code())) {
      return;
    }
    twin.operations++;
    KeyCount part = outcome.get();
    long left = part.rest() == null ? 0 : twin.scan(model, part.rest(), false).size();
    assertThat(part.keys() + left)
        .as("keys of %s, %s counted", range, part)
        .isEqualTo(twin.scan(model, range, false).size());
    assertThat(part.rest() == null || limit < Long.MAX_VALUE).as("all was counted").isTrue();
    twin.hasRead(range, part.rest(), false);
  }

  private void deleteRange(Simulation.Open transaction) {
    ModelTransaction twin = transaction.twin();
    KeyRange range = sim.someRange();
    sim.note("delete all of " + range);
    Simulation.Outcome<String> outcome =
        sim.attempt(
            () -> {
              transaction.real().deleteRange(range);
              return "";
            });
    if (isExpired(transaction, outcome.code())) {
      return;
    }
    if (twin.isolation == Isolation.READ_ONLY) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.MALFORMED_REQUEST);
    } else if (!isTooLong(twin, outcome.code())) {
      assertThat(outcome.code()).isNull();
      twin.deleteRange(range);
      sim.count("deleted range");
    }
  }

  private void savepoint(Simulation.Open transaction) {
    ModelTransaction twin = transaction.twin();
    Simulation.Outcome<Integer> outcome = sim.attempt(() -> transaction.real().savepoint());
    if (isExpired(transaction, outcome.code())) {
      return;
    }
    if (twin.isolation == Isolation.READ_ONLY) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.MALFORMED_REQUEST);
    } else if (!isTooLong(twin, outcome.code())) {
      twin.operations++;
      assertThat(outcome.get()).isEqualTo(twin.savepoint());
    }
  }

  private void rollbackToSavepoint(Simulation.Open transaction) {
    ModelTransaction twin = transaction.twin();
    int savepoint = 1 + random.nextInt(twin.savepoints() + 1);
    sim.note("back to savepoint " + savepoint);
    Simulation.Outcome<String> outcome =
        sim.attempt(
            () -> {
              transaction.real().rollbackTo(savepoint);
              return "";
            });
    if (isExpired(transaction, outcome.code()) || twin.isolation == Isolation.READ_ONLY) {
      return;
    }
    if (savepoint > twin.savepoints()) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.NOT_FOUND);
    } else {
      assertThat(outcome.code()).isNull();
      twin.rollbackTo(savepoint);
      sim.count("rollback to a savepoint");
    }
  }

  private void checkPage(
      ModelTransaction twin, KeyRange range, ScanOptions options, ScanPage page) {
    List<Entry> all = twin.scan(model, range, options.reverse());
    List<Entry> expected = ModelTransaction.firstPage(all, options);
    assertThat(page.entries()).as("scan of %s with %s", range, options).isEqualTo(expected);
    KeyRange rest = page.rest();
    List<Entry> left = all.subList(expected.size(), all.size());
    if (rest == null) {
      assertThat(left).as("left of %s, although the scan said it is done", range).isEmpty();
    } else {
      assertThat(twin.scan(model, rest, options.reverse())).as("rest %s", rest).isEqualTo(left);
    }
    twin.hasRead(range, rest, options.reverse());
  }

  private void write(Simulation.Open transaction) {
    Key key = sim.someKey();
    Optional<Value> value = someWrite();
    sim.note(value.isPresent() ? "put " + key : "delete " + key);
    ModelTransaction twin = transaction.twin();
    Simulation.Outcome<String> outcome =
        sim.attempt(
            () -> {
              write(transaction.real(), key, value);
              return "";
            });
    boolean valueTooLarge = value.map(Value::length).orElse(0) > Simulation.MAX_VALUE_BYTES;
    if (valueTooLarge) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.VALUE_TOO_LARGE);
    } else if (isExpired(transaction, outcome.code())) {
      return;
    } else if (twin.isolation == Isolation.READ_ONLY) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.MALFORMED_REQUEST);
    } else if (twin.bytesAfter(key, value) > Simulation.MAX_TRANSACTION_BYTES
        || twin.operations >= Simulation.MAX_OPERATIONS) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.TRANSACTION_TOO_LARGE);
      sim.count("TRANSACTION_TOO_LARGE");
    } else {
      assertThat(outcome.code()).isNull();
      twin.write(key, value);
    }
  }

  private Optional<Value> someWrite() {
    if (random.nextInt(4) == 0) {
      return Optional.empty();
    }
    boolean tooLarge = random.nextInt(40) == 0;
    return Optional.of(
        tooLarge ? Value.wrap(new byte[Simulation.MAX_VALUE_BYTES + 1], null) : sim.someValue());
  }

  private static void write(WriteView view, Key key, Optional<Value> value) {
    if (value.isPresent()) {
      view.put(key, value.get());
    } else {
      view.delete(key);
    }
  }

  void commit() {
    Simulation.Open transaction = some();
    if (transaction == null) {
      return;
    }
    ModelTransaction twin = transaction.twin();
    if (!twin.hasWrites() && random.nextInt(4) > 0) {
      return;
    }
    sim.note(twin.isolation + " of " + twin.snapshot + " writing " + twin.writes().keySet());
    boolean stalled = isStalled();
    boolean tooOld = isTooOld(twin);
    boolean conflicts = twin.conflicts(model);
    List<Write> changes = twin.changes(model);
    transaction.real().attributeTo(sim.nextAttribution());
    sim.willCommit(changes, List.of(), twin.deletedRanges(model));
    Simulation.Outcome<CommitResult> outcome = sim.attempt(transaction.real()::commit);
    if (isExpired(transaction, outcome.code())) {
      sim.didNotCommit();
      return;
    }
    if (stalled && !changes.isEmpty()) {
      sim.didNotCommit();
      assertThat(outcome.code()).isEqualTo(ErrorCode.WRITE_STALL);
      assertThat(transaction.real().state()).isEqualTo(TransactionState.ACTIVE);
      sim.count("WRITE_STALL");
      return; // it stays open
    }
    sim.open.remove(transaction);
    if (!twin.hasWrites()) {
      sim.didNotCommit();
      assertThat(outcome.get())
          .isEqualTo(new CommitResult.Committed(new Revision(twin.snapshot), false, List.of()));
    } else {
      checkResult(twin, outcome.get(), !changes.isEmpty(), tooOld, conflicts);
    }
    Simulation.Outcome<CommitResult> again = sim.attempt(transaction.real()::commit);
    assertThat(again.code()).isEqualTo(ErrorCode.TRANSACTION_FINISHED);
  }

  private void checkResult(
      ModelTransaction twin,
      CommitResult result,
      boolean changes,
      boolean tooOld,
      boolean conflicts) {
    switch (result) {
      case CommitResult.Committed committed -> {
        assertThat(committed.wrote()).isEqualTo(changes);
        assertThat(conflicts).as("a commit that had to be refused").isFalse();
        assertThat(tooOld).as("a commit that could not be checked").isFalse();
        if (changes) {
          assertThat(twin.missedAnExpiry(model, sim.clock.millis())).as("a late commit").isFalse();
          sim.committed(committed.revision().value());
          sim.count("committed " + twin.isolation);
        } else {
          sim.didNotCommit();
          assertThat(committed.revision().value()).isEqualTo(twin.snapshot);
        }
      }
      case CommitResult.Conflicted conflicted -> {
        sim.didNotCommit();
        assertThat(conflicted.conflicts()).isNotEmpty();
        if (tooOld) {
          assertThat(conflicted.conflicts().getFirst().kind()).isEqualTo(ConflictKind.TOO_OLD);
          sim.count("TOO_OLD");
        } else if (conflicted.conflicts().getFirst().kind() == ConflictKind.EXPIRED) {
          Key key = Objects.requireNonNull(conflicted.conflicts().getFirst().key());
          assertThat(twin.hasExpiredSinceBegin(model, key, sim.clock.millis())).isTrue();
        } else {
          assertThat(conflicts).as("refused for no reason: %s", conflicted).isTrue();
          assertThat(conflicted.conflicts())
              .as("reported conflicts")
              .allMatch(conflict -> twin.explains(model, conflict));
          conflicted.conflicts().forEach(conflict -> sim.count(conflict.kind().name()));
        }
      }
    }
  }

  boolean isStalled() {
    return !sim.store
        .store()
        .commits()
        .memTables()
        .view()
        .hasRoom(false, sim.settings.limits().memTables());
  }

  /** Whether the store has forgotten commits after the snapshot; only the bound excuses that. */
  private boolean isTooOld(ModelTransaction twin) {
    if (!twin.hasWrites()
        || twin.snapshot >= sim.store.store().commits().memTables().conflictHorizon()) {
      return false;
    }
    long bytes = 0;
    for (long[] memTable : flushedMemTables) {
      bytes += memTable[0] > twin.snapshot ? memTable[1] : 0;
    }
    assertThat(bytes)
        .as("bytes of recent commits that had to be forgotten")
        .isGreaterThan(sim.settings.limits().memTables().flushBytes());
    return true;
  }

  void end() {
    Simulation.Open transaction = some();
    if (transaction == null) {
      return;
    }
    if (random.nextBoolean()) {
      transaction.real().close();
      sim.open.remove(transaction);
      return;
    }
    Simulation.Outcome<String> outcome =
        sim.attempt(
            () -> {
              transaction.real().rollback();
              return "";
            });
    if (!isExpired(transaction, outcome.code())) {
      assertThat(outcome.code()).isNull();
      sim.open.remove(transaction);
    }
  }

  void expire() {
    sim.clock.moveNanos(Duration.ofMillis(random.nextInt(9_000)).toNanos());
    if (random.nextBoolean()) {
      return; // found out when they are used
    }
    List<Simulation.Open> overdue =
        sim.open.stream().filter(open -> sim.clock.nanoTime() > open.twin().deadlineNanos).toList();
    assertThat(manager().expireOverdue()).isEqualTo(overdue.size());
    sim.open.removeAll(overdue);
  }

  /** Deletes exactly those keys whose newest version says so, the first one first. */
  void expireKeys() {
    sim.attribution = null;
    for (int done = 0; done != TestManager.NOTHING_DUE; ) {
      Optional<Entry> first = firstOverdue();
      boolean stalled = isStalled();
      sim.willCommit(first.stream().map(entry -> new Write(entry.key(), null)).toList());
      Simulation.Outcome<Integer> outcome =
          sim.attempt(() -> TestManager.expireOneKey(sim.store.store(), manager()));
      if (stalled && outcome.code() == ErrorCode.WRITE_STALL) {
        sim.didNotCommit();
        return;
      }
      done = outcome.get();
      if (done == 1) {
        sim.committed(sim.store.store().visible().value());
        sim.count("key whose time is up");
      } else {
        sim.didNotCommit();
      }
      assertThat(done == TestManager.NOTHING_DUE && first.isPresent())
          .as("%s is overdue", first)
          .isFalse();
    }
  }

  private Optional<Entry> firstOverdue() {
    return sim.keys.stream()
        .map(key -> model.get(key, model.visible()))
        .filter(Objects::nonNull)
        .filter(entry -> entry.value().expiresAtMs() != Value.NEVER)
        .filter(entry -> entry.value().expiresAtMs() <= sim.clock.millis())
        .min(
            Comparator.comparingLong((Entry entry) -> entry.value().expiresAtMs())
                .thenComparing(Entry::revision)
                .thenComparing(Entry::key));
  }

  // Closures.

  void execute() {
    execute(List.of(), false);
  }

  /** Runs a closure and keeps outcomes with it, unless making them fails. */
  void execute(List<IdempotencyRecord> records, boolean recordsFail) {
    boolean stalled = isStalled();
    Isolation isolation = random.nextBoolean() ? Isolation.SERIALIZABLE : Isolation.SNAPSHOT;
    ModelTransaction twin =
        new ModelTransaction(isolation, model.visible(), sim.clock.millis(), Long.MAX_VALUE);
    boolean givesUp = random.nextInt(10) == 0;
    // Without this draw, the recorded seeds of SimulationTest would take other steps.
    var _ = random.nextBoolean();
    boolean onlyReads = !records.isEmpty() && random.nextInt(3) == 0;
    try {
      Simulation.Outcome<Executed<Long>> outcome =
          sim.attempt(
              () ->
                  manager()
                      .execute(
                          TransactionOptions.DEFAULTS
                              .with(isolation)
                              .attributedTo(sim.nextAttribution()),
                          view -> work(view, twin, onlyReads, givesUp),
                          ahead -> checkAhead(ahead, twin, records, recordsFail)));
      checkExecuted(twin, outcome, stalled, !records.isEmpty());
    } catch (GivenUp _) {
      sim.didNotCommit();
    }
  }

  private List<IdempotencyRecord> checkAhead(
      Executed<Long> ahead,
      ModelTransaction twin,
      List<IdempotencyRecord> records,
      boolean recordsFail) {
    assertThat(ahead.revision().value()).isEqualTo(twin.snapshot);
    List<Write> changes = twin.changes(model);
    assertThat(ahead.wrote()).isEqualTo(!changes.isEmpty());
    if (recordsFail) {
      throw new GivenUp();
    }
    sim.willCommit(changes, records, twin.deletedRanges(model));
    return records;
  }

  private long work(WriteView view, ModelTransaction twin, boolean onlyReads, boolean givesUp) {
    for (int i = random.nextInt(6); i >= 0; i--) {
      Key key = sim.someKey();
      switch (random.nextInt(onlyReads ? 2 : 7)) {
        case 6 -> {
          KeyRange range = random.nextInt(3) == 0 ? sim.someRange() : KeyRange.prefix(key);
          view.deleteRange(range);
          twin.deleteRange(range);
        }
        case 5 -> {
          Optional<Value> value = Optional.of(Value.of("appended"));
          if (twin.bytesAfter(ModelStore.APPENDED, value) + 30
              <= Simulation.MAX_TRANSACTION_BYTES) {
            twin.append(view.append(ModelStore.APPENDED, value.get()), value.get());
            sim.count("key of the revision");
          }
        }
        case 0 -> assertThat(view.get(key)).isEqualTo(twin.get(model, key));
        case 1 -> {
          KeyRange range = sim.someRange();
          ScanOptions options = new ScanOptions(1 + random.nextInt(5), 100, random.nextBoolean());
          checkPage(twin, range, options, view.scan(range, options));
        }
        default -> {
          Optional<Value> value =
              random.nextInt(4) == 0 ? Optional.empty() : Optional.of(sim.someValue());
          if (twin.bytesAfter(key, value) <= Simulation.MAX_TRANSACTION_BYTES) {
            write(view, key, value);
            twin.write(key, value);
          }
        }
      }
    }
    sim.note("writing " + twin.writes().keySet());
    if (givesUp) {
      throw new GivenUp();
    }
    return view.readRevision().value();
  }

  private void checkExecuted(
      ModelTransaction twin,
      Simulation.Outcome<Executed<Long>> outcome,
      boolean stalled,
      boolean keeps) {
    boolean changes = !twin.changes(model).isEmpty();
    if (stalled && (keeps || changes)) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.WRITE_STALL);
      sim.didNotCommit();
      return;
    }
    Executed<Long> executed = outcome.get();
    assertThat(executed.result()).isEqualTo(twin.snapshot);
    assertThat(executed.attempts()).isEqualTo(1);
    assertThat(executed.wrote()).isEqualTo(changes);
    if (!executed.wrote()) {
      assertThat(executed.revision().value()).isEqualTo(twin.snapshot);
    }
    if (executed.wrote()) {
      sim.committed(executed.revision().value());
    } else if (keeps) {
      sim.committed(sim.store.store().visible().value()); // a commit of outcomes alone
    } else {
      sim.didNotCommit();
    }
  }

  /** Commits so many writes that they are packed, beyond the limits of the transactions here. */
  void packedCommit() {
    if (isStalled()) {
      return;
    }
    List<Write> drawn = new ArrayList<>();
    for (int i = 0; i < Simulation.PACKED_KEYS; i++) {
      drawn.add(new Write(Simulation.packedKey(i), Value.of("of " + model.visible())));
    }
    // Only keys that the other operations know are deleted or expire.
    sim.keys.forEach(
        key -> drawn.add(new Write(key, random.nextInt(3) == 0 ? null : sim.someValue())));
    Collection<Write> changes = model.changes(drawn);
    WriteMap packed = new WriteMap();
    changes.forEach(write -> packed.put(write.key(), write.value()));
    WriteSet writes = WriteSet.of(packed.toList());
    assertThat(writes.writes()).isInstanceOf(SortedWrites.class);
    Attribution attribution = sim.nextAttribution();
    sim.willCommit(changes);
    Revision ordered =
        sim.attempt(() -> StoreCommits.order(sim.store.store(), attribution, writes)).get();
    sim.awaitVisible(ordered);
    sim.committed(ordered.value());
    sim.count("packed commit");
  }

  // Bulk loads.

  void bulk() {
    int entries = 1 + random.nextInt(40);
    sim.note(entries + " entries");
    List<AdaptiveBatchChunk> told = new ArrayList<>();
    AdaptiveBatchWriter writer =
        manager().bulkWriter(random.nextInt(80), "load", sim.nextAttribution(), told::add);
    List<Write> chunk = new ArrayList<>();
    for (int i = 0; i < entries; i++) {
      Key key = sim.someKey();
      Optional<Value> value =
          random.nextInt(5) == 0 ? Optional.empty() : Optional.of(sim.someValue());
      chunk.add(new Write(key, value.orElse(null)));
      sim.clock.moveNanos(1 + random.nextInt(2_000));
      boolean stalled = isStalled();
      sim.willCommit(model.changes(chunk));
      int before = told.size();
      Simulation.Outcome<String> outcome =
          sim.attempt(
              () -> {
                if (value.isPresent()) {
                  writer.put(key, value.get());
                } else {
                  writer.delete(key);
                }
                return "";
              });
      if (outcome.code() != null) {
        assertThat(outcome.code()).isEqualTo(ErrorCode.WRITE_STALL);
        assertThat(stalled).isTrue();
        sim.didNotCommit();
        return;
      }
      Revision ordered = new Revision(sim.store.store().commits().lastOrdered());
      if (ordered.value() > model.visible()) {
        // The writer goes on while the log is written; the simulation does one thing at a time.
        sim.awaitVisible(ordered);
        sim.committed(ordered.value());
      }
      if (told.size() > before) {
        chunk.clear();
      }
      sim.didNotCommit();
    }
    finish(writer, chunk, entries, told);
  }

  private void finish(
      AdaptiveBatchWriter writer, List<Write> chunk, int entries, List<AdaptiveBatchChunk> told) {
    boolean stalled = isStalled();
    Collection<Write> changes = model.changes(chunk);
    int chunks = told.size() + (chunk.isEmpty() ? 0 : 1);
    sim.willCommit(changes);
    Simulation.Outcome<AdaptiveBatchReport> outcome = sim.attempt(writer::finish);
    if (stalled && !changes.isEmpty()) {
      assertThat(outcome.code()).isEqualTo(ErrorCode.WRITE_STALL);
      sim.didNotCommit();
      return;
    }
    AdaptiveBatchReport report = outcome.get();
    if (changes.isEmpty()) {
      sim.didNotCommit();
    } else {
      sim.committed(report.revision().value());
    }
    assertThat(report.entries()).isEqualTo(entries);
    assertThat(told).hasSize(chunks);
    assertThat(report.chunks()).isEqualTo(chunks);
    assertThat(report.revision().value()).isEqualTo(model.visible());
    sim.count("bulk load");
  }
}
