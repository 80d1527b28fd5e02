package io.varve.faults.histories;

import io.varve.faults.histories.Step.Kind;
import io.varve.faults.histories.Txn.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A history as read from its file, which has one entry per line. */
final class History {
  private static final Set<Object> SERVER_ERRORS =
      Set.of(Edn.keyword("INTERNAL_ERROR"), Edn.keyword("MALFORMED_REQUEST"));

  private final List<Txn> txns = new ArrayList<>();
  private final List<Anomaly> serverErrors = new ArrayList<>();
  private final Map<Object, Object> notes = new HashMap<>();
  private final Map<Object, Object> invocations = new HashMap<>();
  private final Set<Object> retired = new HashSet<>();

  /** Throws {@link IllegalArgumentException} if the lines are not a well-formed history. */
  History(List<String> lines) {
    for (int index = 0; index < lines.size(); index++) {
      try {
        add(index, Edn.parse(lines.get(index)));
      } catch (IllegalArgumentException | ClassCastException | IndexOutOfBoundsException e) {
        throw new IllegalArgumentException("Line " + (index + 1) + ": " + e.getMessage(), e);
      }
    }
    for (Object open : invocations.values()) {
      txns.add(txn(open, open, Outcome.INFO));
    }
    txns.sort(Comparator.comparingLong(Txn::invoked));
  }

  private void add(long index, Object entry) {
    Object process = Edn.get(entry, "process");
    String type = Edn.get(entry, "type").toString().substring(1).toUpperCase(Locale.ROOT);
    require(number(entry, "index") == index, "The :index must be " + index + ".");
    if (process.equals(Edn.keyword("nemesis"))) {
      notes.put(Edn.get(entry, "f"), Edn.get(entry, "value"));
    } else if (type.equals("INVOKE")) {
      require(!retired.contains(process), "Process " + process + " continues after :info.");
      require(invocations.put(process, entry) == null, "Process " + process + " is busy.");
    } else {
      Object invocation = invocations.remove(process);
      if (invocation == null) {
        throw new IllegalArgumentException("Process " + process + " has invoked nothing.");
      }
      Txn txn = txn(invocation, entry, Outcome.valueOf(type));
      txns.add(txn);
      if (txn.type() == Outcome.INFO) {
        retired.add(process);
      }
      if (SERVER_ERRORS.contains(Edn.get(entry, "error"))) {
        serverErrors.add(new Anomaly("server-error", txn + " got " + Edn.get(entry, "error")));
      }
    }
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  private static Txn txn(Object invocation, Object completion, Outcome type) {
    Txn txn =
        new Txn(
            number(invocation, "index"),
            number(completion, "index"),
            type,
            steps(Edn.get(completion, "f"), Edn.get(completion, "value")),
            number(completion, "revision"),
            number(completion, "snapshot"),
            Edn.get(completion, "via").equals(Edn.keyword("initial")));
    require(!txn.isOk() || txn.revision() != Txn.NONE, "An :ok needs a :revision.");
    return txn;
  }

  /** Translates the operations of the bank to steps too. */
  private static List<Step> steps(Object function, Object value) {
    return switch (function.toString()) {
      case ":txn" -> ((List<?>) value).stream().map(Step::fromEdn).toList();
      case ":open" -> forEachAccount(Kind.WRITE, value);
      case ":read" -> value.equals(Edn.NIL) ? List.of() : forEachAccount(Kind.READ, value);
      case ":transfer" ->
          List.of(
              new Step(Kind.ADD, number(value, "from"), -number(value, "amount")),
              new Step(Kind.ADD, number(value, "to"), number(value, "amount")));
      default -> throw new IllegalArgumentException("Unknown function " + function);
    };
  }

  private static List<Step> forEachAccount(Kind kind, Object balances) {
    List<Step> steps = new ArrayList<>();
    ((Map<?, ?>) balances).forEach((key, value) -> steps.add(new Step(kind, (Long) key, value)));
    return steps;
  }

  /** Returns the number at a keyword of a map, or {@link Txn#NONE}. */
  static long number(Object map, String name) {
    return Edn.get(map, name) instanceof Long number ? number : Txn.NONE;
  }

  /** Returns the transactions in the order of their invocations. */
  List<Txn> txns() {
    return txns;
  }

  /** Returns the responses that a correct server never gives to a valid request. */
  List<Anomaly> serverErrors() {
    return serverErrors;
  }

  /** Returns the value of the last nemesis entry with this function, or {@link Edn#NIL}. */
  Object note(String function) {
    return notes.getOrDefault(Edn.keyword(function), Edn.NIL);
  }

  /** Whether all steps are of these kinds. */
  boolean hasOnly(Kind... kinds) {
    List<Kind> allowed = List.of(kinds);
    return txns.stream()
        .flatMap(txn -> txn.steps().stream())
        .allMatch(step -> allowed.contains(step.kind()));
  }
}
