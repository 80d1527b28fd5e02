package io.varve.faults.histories;

import io.varve.faults.histories.Dependencies.Reason;
import io.varve.faults.histories.Step.Kind;
import io.varve.faults.histories.Txn.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks lists and registers by their values alone, and trusts no revision. Each value is written
 * to a key once, so a read names its writer. A list also shows the order of its writes.
 */
final class OrderCheck {
  /** A read, without the elements that its own transaction has appended. */
  private record Read(Txn txn, Step step, List<?> seen) {
    @Override
    public String toString() {
      return txn + " " + step;
    }
  }

  /** All that happened to one key. */
  private static final class Accesses {
    private final Map<Object, Txn> writers = new LinkedHashMap<>();
    private final Set<Object> intermediate = new HashSet<>();
    private final List<Read> reads = new ArrayList<>();

    /** Returns the writers of these values, except those that have failed. */
    List<Txn> writersOf(List<?> values) {
      List<Txn> found = new ArrayList<>();
      for (Object value : values) {
        Txn writer = writers.get(value);
        if (writer != null && writer.type() != Outcome.FAIL) {
          found.add(writer);
        }
      }
      return found;
    }
  }

  private final boolean isLists;
  private final Map<Long, Accesses> keys = new TreeMap<>();
  private final Dependencies dependencies = new Dependencies();
  private final List<Anomaly> anomalies = new ArrayList<>();

  private OrderCheck(boolean isLists) {
    this.isLists = isLists;
  }

  static boolean appliesTo(History history) {
    return history.hasOnly(Kind.READ, Kind.APPEND) || history.hasOnly(Kind.READ, Kind.WRITE);
  }

  static List<Anomaly> check(History history) {
    OrderCheck check = new OrderCheck(history.hasOnly(Kind.READ, Kind.APPEND));
    history.txns().forEach(check::collect);
    check.keys.values().forEach(check::checkKey);
    check.dependencies.addRealTime(history.txns());
    check.anomalies.addAll(check.dependencies.cycles());
    return check.anomalies;
  }

  private void collect(Txn txn) {
    Map<Long, List<Object>> written = new HashMap<>();
    for (Step step : txn.steps()) {
      Accesses key = keys.computeIfAbsent(step.key(), _ -> new Accesses());
      List<Object> own = written.computeIfAbsent(step.key(), _ -> new ArrayList<>());
      if (step.kind() != Kind.READ) {
        if (key.writers.put(step.value(), txn) != null) {
          throw new IllegalArgumentException(txn + " repeats the write " + step + ".");
        }
        if (!own.isEmpty()) {
          key.intermediate.add(own.getLast());
        }
        own.add(step.value());
      } else if (txn.isOk()) {
        collectRead(key, txn, step, isLists || own.isEmpty() ? own : List.of(own.getLast()));
      }
    }
  }

  private void collectRead(Accesses key, Txn txn, Step step, List<Object> own) {
    List<?> all = Step.elements(step.value());
    int others = all.size() - own.size();
    if (others < 0 || !all.subList(others, all.size()).equals(own)) {
      report("internal", txn + " " + step + " misses its own writes " + Edn.print(own));
    } else if (isLists || own.isEmpty()) {
      key.reads.add(new Read(txn, step, all.subList(0, others)));
    }
  }

  private void checkKey(Accesses key) {
    key.reads.forEach(read -> checkRead(key, read));
    checkLostUpdates(key);
    if (isLists) {
      orderList(key);
    } else {
      orderRegister(key);
    }
  }

  private void checkRead(Accesses key, Read read) {
    for (Object value : read.seen) {
      Txn writer = key.writers.get(value);
      if (writer == null) {
        report("garbage-read", read + " has " + value + ", which was never written");
      } else if (writer.type() == Outcome.FAIL) {
        report("G1a", read + " has " + value + " of the failed " + writer);
      } else if (writer.invoked() == read.txn.invoked()) {
        report("internal", read + " has " + value + " before writing it");
      } else if (value.equals(read.seen.getLast())) {
        dependencies.add(writer, read.txn, Reason.WR);
        if (key.intermediate.contains(value)) {
          report("G1b", read + " ends with " + value + ", not with the last write of " + writer);
        }
      }
    }
    if (new HashSet<>(read.seen).size() < read.seen.size()) {
      report("duplicate-append", read.toString());
    }
  }

  /** Of the transactions that read one version of a key, only one may write the key. */
  private void checkLostUpdates(Accesses key) {
    Map<List<?>, Txn> updaters = new HashMap<>();
    for (Read read : key.reads) {
      if (key.writers.containsValue(read.txn)) {
        Txn other = updaters.putIfAbsent(read.seen, read.txn);
        if (other != null && !other.equals(read.txn)) {
          report("lost-update", read + " and " + other + " both updated this version");
        }
      }
    }
  }

  /** The longest read gives the order of the appends, and all other reads are its prefixes. */
  private void orderList(Accesses key) {
    Read longest =
        key.reads.stream().max(Comparator.comparingInt(read -> read.seen.size())).orElse(null);
    if (longest == null) {
      return;
    }
    List<?> order = longest.seen;
    List<Txn> writers = key.writersOf(order);
    for (int i = 1; i < writers.size(); i++) {
      dependencies.add(writers.get(i - 1), writers.get(i), Reason.WW);
    }
    List<Txn> unseen = unseenAppends(key, order);
    for (Read read : key.reads) {
      if (!order.subList(0, read.seen.size()).equals(read.seen)) {
        report("incompatible-order", read + " and " + longest);
        continue;
      }
      List<Txn> later = key.writersOf(order.subList(read.seen.size(), order.size()));
      for (Txn next : later.isEmpty() ? unseen : later.subList(0, 1)) {
        dependencies.add(read.txn, next, Reason.RW);
      }
    }
  }

  /** Returns the acknowledged appends that no read shows; they are lost if a read came later. */
  private List<Txn> unseenAppends(Accesses key, List<?> order) {
    List<Txn> unseen = new ArrayList<>();
    key.writers.forEach(
        (value, writer) -> {
          if (writer.isOk() && !order.contains(value)) {
            key.reads.stream()
                .filter(read -> writer.precedes(read.txn) && !read.seen.contains(value))
                .findFirst()
                .ifPresentOrElse(
                    read -> report("lost-append", read + " misses " + value + " of " + writer),
                    () -> unseen.add(writer));
          }
        });
    return unseen;
  }

  /**
   * A register shows only a part of the order of its writes. A write follows {@code nil}, the value
   * that its transaction read, and the writes that were acknowledged before it began.
   */
  private void orderRegister(Accesses key) {
    Set<Object> seen = new HashSet<>();
    key.reads.forEach(read -> seen.addAll(read.seen));
    key.writers.forEach(
        (value, writer) -> {
          if (writer.isOk() || (writer.type() == Outcome.INFO && seen.contains(value))) {
            orderWrite(key, writer);
          }
        });
  }

  private void orderWrite(Accesses key, Txn writer) {
    Set<Object> earlier = new HashSet<>();
    for (Read read : key.reads) {
      if (read.txn.invoked() == writer.invoked()) {
        earlier.addAll(read.seen);
      }
    }
    key.writers.forEach(
        (value, other) -> {
          if (other.precedes(writer)) {
            earlier.add(value);
          }
        });
    for (Read read : key.reads) {
      if (earlier.containsAll(read.seen)) {
        dependencies.add(read.txn, writer, Reason.RW);
      }
    }
  }

  private void report(String name, String evidence) {
    anomalies.add(new Anomaly(name, evidence));
  }
}
