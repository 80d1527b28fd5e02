package io.varve.faults.histories;

import io.varve.faults.histories.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** The kinds of transactions that clients run, and their shape in a history. */
public enum Workload {
  LIST_APPEND,
  REGISTERS,
  BANK,
  RANGES;

  static final int ACCOUNTS = 8;
  static final long BALANCE = 125;

  private static final int MOST_STEPS = 4;
  private static final int MOST_MOVED = 5;
  private static final int ACTIVE_KEYS = 16;
  private static final int WRITES_PER_KEY = 24;
  private static final int OLD_KEY_ONE_IN = 8;
  private static final int RANGE_KEYS = 64;
  private static final int WIDEST_RANGE = 12;

  /** Returns its name in options, file names and keys. */
  @Override
  public String toString() {
    return Edn.name(this);
  }

  /**
   * Returns a random transaction.
   *
   * @param values the last value that was written; each write takes a new one
   */
  List<Step> next(RandomGenerator random, AtomicLong values, boolean mayWrite) {
    if (this == BANK) {
      return mayWrite ? transfer(random) : readAll(values.get());
    }
    List<Step> steps = new ArrayList<>();
    for (int i = random.nextInt(MOST_STEPS); i >= 0; i--) {
      boolean writes = mayWrite && random.nextBoolean();
      steps.add(this == RANGES ? onRange(random, values, writes) : onKey(random, values, writes));
    }
    return steps;
  }

  private static List<Step> transfer(RandomGenerator random) {
    long from = random.nextInt(ACCOUNTS);
    long to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    long amount = 1 + random.nextLong(MOST_MOVED);
    return List.of(new Step(Kind.ADD, from, -amount), new Step(Kind.ADD, to, amount));
  }

  /** The active keys move on, so lists stay short. Some reads return to old, flushed keys. */
  private Step onKey(RandomGenerator random, AtomicLong values, boolean writes) {
    long key = values.get() / WRITES_PER_KEY + random.nextInt(ACTIVE_KEYS);
    if (writes) {
      return new Step(this == REGISTERS ? Kind.WRITE : Kind.APPEND, key, values.incrementAndGet());
    }
    return Step.read(random.nextInt(OLD_KEY_ONE_IN) == 0 ? random.nextLong(key + 1) : key);
  }

  private static Step onRange(RandomGenerator random, AtomicLong values, boolean writes) {
    long key = random.nextInt(RANGE_KEYS);
    long end = key + 1 + random.nextInt(WIDEST_RANGE);
    return switch (random.nextInt(8)) {
      case 0 -> new Step(writes ? Kind.DELETE_RANGE : Kind.COUNT, key, end, Edn.NIL);
      case 1 -> new Step(writes ? Kind.DELETE : Kind.READ, key, Edn.NIL);
      default ->
          writes
              ? new Step(Kind.WRITE, key, values.incrementAndGet())
              : new Step(Kind.SCAN, key, end, Edn.NIL);
    };
  }

  /** Returns reads of all keys that the transactions up to {@code lastValue} may have written. */
  List<Step> readAll(long lastValue) {
    long keys =
        switch (this) {
          case BANK -> ACCOUNTS;
          case RANGES -> RANGE_KEYS;
          case LIST_APPEND, REGISTERS -> lastValue / WRITES_PER_KEY + ACTIVE_KEYS;
        };
    return LongStream.range(0, keys).mapToObj(Step::read).toList();
  }

  /** Returns the steps that lead from an empty store to this state. */
  List<Step> writeAll(Map<Long, Object> state) {
    Kind kind = this == LIST_APPEND ? Kind.APPEND : Kind.WRITE;
    List<Step> steps = new ArrayList<>();
    state.forEach(
        (key, value) -> Step.elements(value).forEach(each -> steps.add(new Step(kind, key, each))));
    return steps;
  }

  /** Returns {@code :f} and {@code :value} of an entry, as the checkers of Jepsen expect them. */
  Map<Object, Object> toEdn(List<Step> steps, boolean hasResults) {
    if (this != BANK) {
      return Edn.map("f", Edn.keyword("txn"), "value", steps.stream().map(Step::toEdn).toList());
    }
    Map<Long, Object> balances = new TreeMap<>();
    steps.forEach(step -> balances.put(step.key(), step.value()));
    Step to = steps.getLast();
    return switch (to.kind()) {
      case ADD -> {
        Object move = Edn.map("from", steps.getFirst().key(), "to", to.key(), "amount", to.value());
        yield Edn.map("f", Edn.keyword("transfer"), "value", move);
      }
      case READ -> Edn.map("f", Edn.keyword("read"), "value", hasResults ? balances : Edn.NIL);
      default -> Edn.map("f", Edn.keyword("open"), "value", balances);
    };
  }
}
