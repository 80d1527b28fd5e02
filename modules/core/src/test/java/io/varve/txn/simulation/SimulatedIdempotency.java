package io.varve.txn.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyTable;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import io.varve.txn.IdempotentRequests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Requests that are sent again and again under a few names, and what is stored of them. */
final class SimulatedIdempotency {
  private static final int NAMES = 6;
  private static final long[] KEEP_MS = {1, 700, 3_000, 3_000, 20_000, 3_600_000};
  private static final byte[] ENDS = "outcome-end/".getBytes(StandardCharsets.US_ASCII);

  private final Simulation sim;
  private final SimulatedTransactions transactions;
  private final Random random;

  /** Names that were used, each by one request only. */
  private final List<IdempotencyId> usedOnce = new ArrayList<>();

  SimulatedIdempotency(Simulation sim, SimulatedTransactions transactions) {
    this.sim = sim;
    this.transactions = transactions;
    this.random = sim.random;
  }

  private IdempotencyTable table() {
    return sim.store.store().idempotency();
  }

  private static IdempotencyId name(int number) {
    return IdempotencyId.of("simulation", Integer.toString(number));
  }

  /** Sends a request as a server does: it runs unless an answer is stored. */
  void send() {
    IdempotencyId id = name(random.nextInt(NAMES));
    sim.note(id);
    IdempotentRequests requests = new IdempotentRequests(sim.store.store(), Duration.ofSeconds(20));
    try (IdempotentRequests.Claim claim = sim.attempt(() -> requests.claim(id)).get()) {
      CommittedIdempotencyRecord kept = claim.stored();
      check(id, Optional.ofNullable(kept));
      if (kept != null) {
        sim.count("idempotency record that is stored");
        return;
      }
      List<IdempotencyRecord> records = new ArrayList<>(List.of(someRecord(id)));
      if (random.nextInt(4) == 0) {
        IdempotencyId other =
            IdempotencyId.of("simulation, once", Integer.toString(usedOnce.size()));
        usedOnce.add(other);
        records.add(someRecord(other));
      }
      if (sim.model.idempotencyRecord(id) != null) {
        sim.count("name that is used again");
      }
      transactions.execute(records, random.nextInt(10) == 0);
    }
  }

  private IdempotencyRecord someRecord(IdempotencyId id) {
    byte[] content = new byte[random.nextInt(random.nextBoolean() ? 3 : 120)];
    random.nextBytes(content);
    return new IdempotencyRecord(id, KEEP_MS[random.nextInt(KEEP_MS.length)], content);
  }

  /** Every name there is, and one that was never used. */
  void lookUp() {
    for (int number = 0; number <= NAMES; number++) {
      lookUp(name(number));
    }
    usedOnce.forEach(this::lookUp);
  }

  private void lookUp(IdempotencyId id) {
    check(id, sim.attempt(() -> Optional.ofNullable(table().find(id))).get());
  }

  /**
   * What is found is exactly what the newest commit of that name kept, until its time is up. Where
   * the clock has gone back since then, it may have been removed before.
   */
  private void check(IdempotencyId id, Optional<CommittedIdempotencyRecord> found) {
    CommittedIdempotencyRecord kept = sim.model.idempotencyRecord(id);
    boolean isOver = kept != null && kept.keptUntilMs() <= sim.clock.millis();
    boolean wasOver = kept != null && kept.keptUntilMs() <= sim.clock.latestMillis();
    if (kept == null || isOver || (wasOver && found.isEmpty())) {
      assertThat(found)
          .as("the idempotency record of %s, which is over or never was", id)
          .isEmpty();
      if (isOver) {
        sim.count("idempotency record whose time is up");
      }
      return;
    }
    assertThat(found).as("the idempotency record of %s", id).isPresent();
    CommittedIdempotencyRecord there = found.get();
    assertThat(there.revision()).as("revision of %s", id).isEqualTo(kept.revision());
    assertThat(there.timeMs()).as("time of %s", id).isEqualTo(kept.timeMs());
    assertThat(there.record().keepMs()).as("ms to keep %s", id).isEqualTo(kept.record().keepMs());
    assertThat(there.record().content()).as("content of %s", id).isEqualTo(kept.record().content());
  }

  /** Removes exactly the rows whose time is up. */
  void expire() {
    long now = sim.clock.millis();
    long due = sim.attempt(() -> ends().stream().filter(end -> end.timeMs() <= now).count()).get();
    int removed = sim.attempt(() -> sim.store.store().expiries().expireIdempotencyRecords()).get();
    assertThat(removed).as("idempotency records removed").isEqualTo((int) due);
    assertThat(sim.attempt(this::ends).get()).allMatch(end -> end.timeMs() > now);
    if (removed > 0) {
      sim.count("idempotency records that are removed");
    }
  }

  private record End(long timeMs, long bytes) {}

  private List<End> ends() {
    List<End> ends = new ArrayList<>();
    try (StorageIterator rows = sim.store.storage().iterate(ColumnFamily.META)) {
      rows.seek(ENDS);
      while (rows.valid() && Arrays.mismatch(rows.key(), ENDS) == ENDS.length) {
        long timeMs = ByteBuffer.wrap(rows.key()).getLong(ENDS.length);
        ends.add(new End(timeMs, ByteBuffer.wrap(rows.value()).getLong()));
        rows.next();
      }
    }
    return ends;
  }

  /** Once all is flushed, what is counted is what is there. */
  void flushAndCount(SimulatedMaintenance maintenance) {
    maintenance.flush();
    List<End> ends = sim.attempt(this::ends).get();
    assertThat(table().count()).as("idempotency records counted").isEqualTo(ends.size());
    assertThat(table().bytes())
        .as("bytes of idempotency records counted")
        .isEqualTo(ends.stream().mapToLong(End::bytes).sum());
  }
}
