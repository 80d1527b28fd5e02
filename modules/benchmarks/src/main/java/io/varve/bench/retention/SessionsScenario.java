package io.varve.bench.retention;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.read.Snapshot;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/** Overwrites {@code sessions/} under a short rule, and checks the history of {@code config/}. */
final class SessionsScenario {
  private static final Key SESSIONS = Key.of("sessions/");
  private static final Key CONFIG = Key.of("config/");
  private static final int WRITES_PER_SECOND = 5_000;
  private static final int WRITERS = 50;
  private static final int CONFIG_KEYS = 20;

  static final RetentionPolicy POLICY =
      new RetentionPolicy(
          null,
          null,
          null,
          List.of(
              new RetentionPolicy.Rule(CONFIG, null, Duration.ofDays(365)),
              new RetentionPolicy.Rule(SESSIONS, 1, Duration.ofMinutes(1))));

  private final MaintainedStore store;

  /** Written by one writer, and read after it has ended. */
  private final List<ConfigChange> changes = new ArrayList<>();

  /** A write of {@code config/}, and a time before the next one. */
  private record ConfigChange(
      Key key, Value value, String author, Revision revision, Instant time) {}

  SessionsScenario(MaintainedStore store) {
    this.store = store;
  }

  /** Returns whether every state was read as it was written. */
  boolean run(double minutes, IntSupplier writeSession)
      throws IOException, InterruptedException, ExecutionException {
    var session =
        new TimedLoad.Writer(
            Duration.ofSeconds(WRITERS).dividedBy(WRITES_PER_SECOND), writeSession);
    List<TimedLoad.Writer> writers = new ArrayList<>(Collections.nCopies(WRITERS, session));
    writers.add(new TimedLoad.Writer(Duration.ofSeconds(1), this::writeConfig));
    TimedLoad.Result result = new TimedLoad(store, minutes).run(writers);
    int wrong = countWrongStates();
    RetentionCommand.print(
        "peak disk %,d MiB, peak log %,d MiB",
        result.peakDiskBytes() >> 20, result.peakLogBytes() >> 20);
    RetentionCommand.print(
        "%,d states of config/ read by revision and by time, with their authors: %,d wrong",
        changes.size(), wrong);
    return wrong == 0;
  }

  private int writeConfig() {
    Key key = Key.of("config/" + changes.size() % CONFIG_KEYS);
    Value value = Value.of("value " + changes.size());
    String author = "deployment-" + changes.size();
    Revision revision = store.commit(author, view -> view.put(key, value));
    changes.add(new ConfigChange(key, value, author, revision, store.store().clock().instant()));
    LockSupport.parkNanos(
        Duration.ofMillis(2).toNanos()); // the next one has a later time, even if it is overdue
    return 1;
  }

  private int countWrongStates() {
    Map<Key, Entry> state = new TreeMap<>();
    int wrong = 0;
    for (ConfigChange change : changes) {
      state.put(change.key(), new Entry(change.key(), change.value(), change.revision()));
      try (Snapshot byRevision = store.store().snapshotAt(change.revision());
          Snapshot byTime = store.store().snapshotAt(change.time())) {
        Attribution written = byRevision.history(change.key(), 1).getFirst().attribution();
        boolean isRight =
            holds(byRevision, state)
                && holds(byTime, state)
                && change.author().equals(Attribution.authorOf(written));
        wrong += isRight ? 0 : 1;
      }
    }
    return wrong;
  }

  private static boolean holds(Snapshot snapshot, Map<Key, Entry> state) {
    ScanPage page = snapshot.scan(KeyRange.prefix(CONFIG), ScanOptions.first(CONFIG_KEYS + 1));
    return page.entries().equals(List.copyOf(state.values()));
  }
}
