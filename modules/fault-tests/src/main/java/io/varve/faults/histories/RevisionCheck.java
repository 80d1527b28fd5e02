package io.varve.faults.histories;

import io.varve.faults.histories.Step.Kind;
import io.varve.faults.histories.Txn.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Checks that the revisions are the serial order. It replays the commits in that order on a map,
 * which must give every result that a client saw. The order must also respect real time.
 *
 * <p>The entry {@code :commits} lists the transactions that the store has committed, with their
 * revisions. It settles the unknown outcomes, so the replay never has to guess.
 */
final class RevisionCheck {
  private final NavigableMap<Long, NavigableMap<Long, Object>> versions = new TreeMap<>();
  private final List<Anomaly> anomalies = new ArrayList<>();

  private RevisionCheck() {}

  static List<Anomaly> check(History history, Map<?, ?> commits) {
    RevisionCheck check = new RevisionCheck();
    List<Txn> committed = check.committed(history.txns(), commits);
    check.checkRealTime(committed);
    NavigableMap<Long, Txn> writers = check.byRevision(committed);
    writers.values().forEach(check::apply);
    committed.stream().filter(Txn::isOk).forEach(check::checkReads);
    if (history.note("restored") instanceof Map<?, ?> restored) {
      long newest = committed.stream().mapToLong(Txn::revision).max().orElse(0);
      check.checkRestore(restored, newest);
    }
    return check.anomalies;
  }

  private List<Txn> committed(List<Txn> txns, Map<?, ?> commits) {
    List<Txn> committed = new ArrayList<>();
    for (Txn txn : txns) {
      long stored = commits.get(txn.invoked()) instanceof Long revision ? revision : Txn.NONE;
      if (txn.isOk()) {
        committed.add(txn);
        if (txn.writes() && !txn.isInitial() && stored != txn.revision()) {
          String found = stored == Txn.NONE ? "is missing" : "has revision " + stored;
          report("lost-commit", txn + ", acknowledged at " + txn.revision() + ", " + found);
        }
      } else if (stored != Txn.NONE) {
        committed.add(txn.at(stored));
        if (txn.type() == Outcome.FAIL) {
          report("failed-commit", txn + " was refused, but has revision " + stored);
        }
      }
    }
    return committed;
  }

  /** A transaction reads all that was acknowledged before it began, and commits after that. */
  private void checkRealTime(List<Txn> committed) {
    NavigableMap<Long, Txn> newestByCompletion = new TreeMap<>();
    for (Txn txn : committed.stream().sorted(Comparator.comparingLong(Txn::completed)).toList()) {
      Map.Entry<Long, Txn> last = newestByCompletion.lastEntry();
      if (txn.isOk() && (last == null || last.getValue().revision() < txn.revision())) {
        newestByCompletion.put(txn.completed(), txn);
      }
    }
    for (Txn txn : committed) {
      Map.Entry<Long, Txn> before = newestByCompletion.lowerEntry(txn.invoked());
      long read = Math.min(snapshot(txn), place(txn));
      if (before != null && read < before.getValue().revision()) {
        Txn earlier = before.getValue();
        report(
            "stale-revision",
            "%s ran on %s after %s had %s".formatted(txn, read, earlier, earlier.revision()));
      }
    }
  }

  /** Returns the revision of the state that precedes a transaction in the serial order. */
  private static long place(Txn txn) {
    return txn.writes() ? txn.revision() - 1 : txn.revision();
  }

  private static long snapshot(Txn txn) {
    return txn.snapshot() == Txn.NONE ? place(txn) : txn.snapshot();
  }

  private NavigableMap<Long, Txn> byRevision(List<Txn> committed) {
    NavigableMap<Long, Txn> writers = new TreeMap<>();
    for (Txn txn : committed) {
      Txn other = txn.writes() ? writers.putIfAbsent(txn.revision(), txn) : null;
      if (other != null) {
        report("duplicate-revision", other + " and " + txn + " have " + txn.revision());
      }
    }
    return writers;
  }

  private void apply(Txn txn) {
    run(txn, place(txn), (_, _) -> {})
        .forEach(
            (key, value) -> {
              if (!value.equals(valueAt(key, place(txn)))) {
                versions.computeIfAbsent(key, _ -> new TreeMap<>()).put(txn.revision(), value);
              }
            });
    for (Step step : txn.steps()) {
      boolean writesKey = !step.kind().isRead() && !step.kind().isRange();
      if (writesKey
          && !valueAt(step.key(), snapshot(txn)).equals(valueAt(step.key(), place(txn)))) {
        report("lost-update", txn + " " + step + " overwrote a commit after its snapshot");
      }
    }
  }

  /** Each read must be true at the snapshot, and still true at the commit. */
  private void checkReads(Txn txn) {
    int before = anomalies.size();
    run(txn, snapshot(txn), (step, right) -> report("wrong-read", txn, step, snapshot(txn), right));
    if (anomalies.size() == before) {
      run(
          txn,
          place(txn),
          (step, right) ->
              report(
                  step.kind().isRange() ? "phantom" : "write-skew", txn, step, place(txn), right));
    }
  }

  /**
   * Runs a transaction on the state at a revision, and returns its writes.
   *
   * @param mismatch receives each read that has another result there, with that result
   */
  private Map<Long, Object> run(Txn txn, long revision, BiConsumer<Step, Object> mismatch) {
    Map<Long, Object> own = new HashMap<>();
    for (Step step : txn.steps()) {
      Map<Long, Object> range = range(step.key(), step.end(), revision, own);
      Object value = range.getOrDefault(step.key(), Edn.NIL);
      Object result =
          switch (step.kind()) {
            case SCAN -> range;
            case COUNT -> (long) range.size();
            default -> value;
          };
      if (step.kind() == Kind.DELETE_RANGE) {
        range.keySet().forEach(key -> own.put(key, Edn.NIL));
      } else if (!step.kind().isRead()) {
        own.put(step.key(), step.applyTo(value));
      } else if (!result.equals(step.value())) {
        mismatch.accept(step, result);
      }
    }
    return own;
  }

  private Map<Long, Object> range(long first, long end, long revision, Map<Long, Object> own) {
    NavigableMap<Long, Object> state = new TreeMap<>(own);
    for (long key : versions.subMap(first, end).keySet()) {
      state.putIfAbsent(key, valueAt(key, revision));
    }
    state.values().removeIf(Edn.NIL::equals);
    return state.subMap(first, end);
  }

  private Object valueAt(long key, long revision) {
    NavigableMap<Long, Object> ofKey = versions.get(key);
    Map.Entry<Long, Object> version = ofKey == null ? null : ofKey.floorEntry(revision);
    return version == null ? Edn.NIL : version.getValue();
  }

  /** The restored store has the state of the checkpoint's revision, and reuses no revision. */
  private void checkRestore(Map<?, ?> restored, long newest) {
    long checkpoint = History.number(restored, "checkpoint");
    Map<Long, Object> right = range(0, Long.MAX_VALUE, checkpoint, Map.of());
    if (!right.equals(Edn.get(restored, "state"))) {
      report("wrong-restore", "The state at " + checkpoint + " was " + Edn.print(right));
    }
    long revision = History.number(restored, "revision");
    if (revision <= newest) {
      report("wrong-restore", "It continues at " + revision + "; the old store had " + newest);
    }
  }

  private void report(String name, Txn txn, Step step, long revision, Object right) {
    report(
        name, "%s %s, but revision %s gives %s".formatted(txn, step, revision, Edn.print(right)));
  }

  private void report(String name, String evidence) {
    anomalies.add(new Anomaly(name, evidence));
  }
}
