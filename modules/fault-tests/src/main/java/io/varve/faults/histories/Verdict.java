package io.varve.faults.histories;

import io.varve.faults.histories.Step.Kind;
import io.varve.faults.histories.Txn.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of all checks that apply to a history. */
public final class Verdict {
  private final History history;
  private final List<String> checks = new ArrayList<>();
  private final List<Anomaly> anomalies = new ArrayList<>();

  Verdict(History history) {
    this.history = history;
    anomalies.addAll(history.serverErrors());
    if (OrderCheck.appliesTo(history)) {
      checks.add("order");
      anomalies.addAll(OrderCheck.check(history));
    } else if (history.txns().stream().anyMatch(Verdict::isTransfer)) {
      checks.add("total");
      checkTotal();
    }
    if (history.note("commits") instanceof Map<?, ?> commits) {
      checks.add("revisions");
      anomalies.addAll(RevisionCheck.check(history, commits));
    } else {
      anomalies.add(new Anomaly("incomplete", "The run ended before the entry :commits."));
    }
    if (!history.note("restored").equals(Edn.NIL)) {
      checks.add("restore");
    }
  }

  /** Checks a saved history. Throws {@link IllegalArgumentException} if it is malformed. */
  public static Verdict of(Path file) throws IOException {
    return new Verdict(new History(Files.readAllLines(file)));
  }

  private static boolean isTransfer(Txn txn) {
    return txn.steps().stream().anyMatch(step -> step.kind() == Kind.ADD);
  }

  /** Every read of the bank finds the amount with which it was opened. */
  private void checkTotal() {
    long total = sum(history.txns().getFirst());
    for (Txn txn : history.txns()) {
      if (txn.isOk() && !txn.writes() && sum(txn) != total) {
        anomalies.add(new Anomaly("wrong-total", txn + " found " + sum(txn) + " of " + total));
      }
    }
  }

  private static long sum(Txn txn) {
    return txn.steps().stream().mapToLong(step -> step.value() instanceof Long n ? n : 0).sum();
  }

  List<Anomaly> anomalies() {
    return anomalies;
  }

  List<String> checks() {
    return checks;
  }

  long count(Outcome type) {
    return history.txns().stream().filter(txn -> txn.type() == type).count();
  }

  long acknowledgedWrites() {
    return history.txns().stream()
        .filter(txn -> txn.isOk() && txn.writes() && !txn.isInitial())
        .count();
  }

  /** Whether the history is strictly serializable, or at least obeys snapshot isolation. */
  public boolean isValid(boolean snapshotSuffices) {
    return count(Outcome.OK) > 0
        && anomalies.stream()
            .allMatch(anomaly -> snapshotSuffices && anomaly.isAllowedBySnapshotIsolation());
  }

  /** Returns the numbers of transactions, and a line with an example for each kind of anomaly. */
  public String summary() {
    Map<?, ?> commits = history.note("commits") instanceof Map<?, ?> known ? known : Map.of();
    long committed =
        history.txns().stream()
            .filter(txn -> txn.type() == Outcome.INFO && commits.containsKey(txn.invoked()))
            .count();
    StringBuilder text =
        new StringBuilder(
            "%s ok, %s failed, %s unknown (%s of them committed); checked: %s"
                .formatted(
                    count(Outcome.OK),
                    count(Outcome.FAIL),
                    count(Outcome.INFO),
                    committed,
                    String.join(", ", checks)));
    Map<String, List<String>> byName = new TreeMap<>();
    for (Anomaly anomaly : anomalies) {
      byName.computeIfAbsent(anomaly.name(), _ -> new ArrayList<>()).add(anomaly.evidence());
    }
    byName.forEach(
        (name, all) -> text.append("\n  %s %s: %s".formatted(all.size(), name, all.getFirst())));
    return text.toString();
  }
}
