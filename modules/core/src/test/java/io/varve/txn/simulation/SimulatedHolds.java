package io.varve.txn.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.LogRecord;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Hold;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Revisions that are held, over restarts and crashes. */
final class SimulatedHolds {
  private static final int MAX_HOLDS = 4;
  private static final int[] TTL_MS = {300, 3_000, 20_000, 200_000};

  private final Simulation sim;
  private final Random random;

  /** Those that must be there, by id. */
  private final Map<String, Hold> holds = new TreeMap<>();

  /** Those of which a crash may have kept either state, by id. */
  private final Set<String> doubtful = new HashSet<>();

  private long ids;

  SimulatedHolds(Simulation sim) {
    this.sim = sim;
    this.random = sim.random;
  }

  int count() {
    return holds.size();
  }

  /** What is held, also by holds whose time is up, as long as they are not removed. */
  NavigableSet<Long> revisions() {
    NavigableSet<Long> revisions = new TreeSet<>();
    holds.values().forEach(hold -> revisions.add(hold.revision().value()));
    return revisions;
  }

  /** The keys that are held at a revision. */
  KeyRanges keysAt(long revision) {
    return holds.values().stream()
        .filter(hold -> hold.revision().value() == revision)
        .map(Hold::exactKeys)
        .reduce(KeyRanges.NONE, KeyRanges::union);
  }

  /** Returns what brings the holds back to what they are now. */
  Runnable save() {
    Map<String, Hold> saved = Map.copyOf(holds);
    return () -> {
      holds.clear();
      holds.putAll(saved);
    };
  }

  /** Expects the hold that a restore makes. */
  void restored(StoreId store, long revision) {
    Instant end = now().plus(Duration.ofHours(24));
    holds.put(store.text(), new Hold(store.text(), new Revision(revision), "restore", now(), end));
  }

  private boolean isInForce(Hold hold) {
    return hold.expiresAt().isAfter(now());
  }

  private Instant now() {
    return Instant.ofEpochMilli(sim.clock.millis());
  }

  void hold() {
    if (holds.size() >= MAX_HOLDS) {
      return;
    }
    long revision = sim.model.someRevision(random);
    sim.note(revision);
    ErrorCode refusal = sim.refusal(revision);
    KeyRanges keys = sim.exactAt(revision);
    String id = HexFormat.of().toHexDigits(++ids);
    Duration ttl = someTtl();
    doubtful.add(id);
    Simulation.Outcome<Hold> made =
        sim.attempt(() -> sim.store.store().holds().add(id, new Revision(revision), ttl, null));
    doubtful.remove(id);
    assertThat(made.code()).as("hold of %d", revision).isEqualTo(refusal);
    if (refusal == null) {
      Hold hold = new Hold(id, new Revision(revision), keys, null, now(), now().plus(ttl));
      sim.count(hold.isPartial() ? "hold of some ranges" : "hold");
      assertThat(made.get()).isEqualTo(hold);
      holds.put(id, hold);
      sim.changedState(1);
    }
  }

  private Duration someTtl() {
    return Duration.ofMillis(TTL_MS[random.nextInt(TTL_MS.length)]);
  }

  /** Renews or releases one of them. */
  void change() {
    if (holds.isEmpty()) {
      return;
    }
    Hold hold = new ArrayList<>(holds.values()).get(random.nextInt(holds.size()));
    ErrorCode refusal = isInForce(hold) ? null : ErrorCode.HOLD_NOT_FOUND;
    Duration ttl = someTtl();
    boolean release = random.nextInt(3) > 0;
    if (refusal == null) {
      doubtful.add(hold.id());
    }
    Simulation.Outcome<Boolean> done =
        sim.attempt(
            () -> {
              if (release) {
                sim.store.store().holds().release(hold.id());
              } else {
                sim.store.store().holds().renew(hold.id(), ttl);
              }
              return true;
            });
    doubtful.remove(hold.id());
    assertThat(done.code()).as("change of %s", hold).isEqualTo(refusal);
    if (refusal == null) {
      sim.changedState(1);
    }
    if (refusal == null && release) {
      holds.remove(hold.id());
      sim.count("hold that is released");
    } else if (refusal == null) {
      holds.put(
          hold.id(),
          new Hold(
              hold.id(),
              hold.revision(),
              hold.exactKeys(),
              hold.label(),
              hold.createdAt(),
              now().plus(ttl)));
    }
  }

  /** Removes exactly those whose time is up. */
  void expire() {
    List<Hold> over = holds.values().stream().filter(hold -> !isInForce(hold)).toList();
    assertThat(sim.attempt(() -> sim.store.store().holds().expireOverdue()).get())
        .isEqualTo(over.size());
    sim.changedState(over.size());
    for (Hold hold : over) {
      holds.remove(hold.id());
      sim.count("hold whose time is up");
    }
    compare();
  }

  private void compare() {
    assertThat(sim.attempt(() -> sim.store.store().holds().list()).get())
        .as("holds in force")
        .containsExactlyInAnyOrderElementsOf(
            holds.values().stream().filter(this::isInForce).toList());
  }

  /**
   * After a start: every hold is as it was told to be, or as the log says where that was not told.
   *
   * @param changes what the log has that was not told, and what the start ended itself
   */
  void opened(List<LogRecord.HoldChange> changes) {
    for (LogRecord.HoldChange change : changes) {
      Hold before = holds.get(change.id());
      assertThat(doubtful.contains(change.id()) || (before != null && !isInForce(before)))
          .as("%s was asked for, and nothing is known of it", change)
          .isTrue();
      if (change.hold() == null) {
        holds.remove(change.id());
      } else {
        holds.put(change.id(), change.hold());
        sim.count("hold that a crash has kept");
      }
    }
    doubtful.clear();
    if (!holds.isEmpty()) {
      sim.count("start with holds");
    }
    assertThat(holds.values()).as("holds after a start").allMatch(this::isInForce);
    compare();
  }
}
