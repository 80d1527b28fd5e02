package io.varve.faults.histories;

import io.varve.client.CommitOutcome;
import io.varve.client.ConditionalTransaction;
import io.varve.client.OperationResults;
import io.varve.client.TransactionOptions;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveClient;
import io.varve.client.VarveCondition;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveTransaction;
import io.varve.faults.histories.Attempt.Completion;
import io.varve.faults.histories.Attempt.Via;
import io.varve.faults.histories.Step.Kind;
import io.varve.faults.histories.Txn.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs one transaction through the Java client, which retries and shares requests. A history then
 * shows what an application was told, whereas {@link Attempt} records what the server responded.
 */
final class ClientAttempt {
  private final VarveClient client;
  private final Keys keys;
  private final List<Step> steps;
  private final String marker;
  private final List<Step> completed = new ArrayList<>();
  private final Map<Object, Object> details = Edn.map();

  private ClientAttempt(VarveClient client, Attempt attempt) {
    this.client = client;
    this.keys = attempt.keys;
    this.steps = attempt.steps;
    this.marker = attempt.marker;
  }

  /** Returns the runner that sends all attempts through a client. */
  static Attempt.Runner through(VarveClient client) {
    return (attempt, via, isolation) -> new ClientAttempt(client, attempt).run(via, isolation);
  }

  private Completion run(Via via, String isolation) {
    var writing =
        TransactionOptions.DEFAULT.isolation(TransactionOptions.Isolation.valueOf(isolation));
    try {
      return switch (via) {
        case GET, ONE_SHOT -> oneShot(); // a get does not tell the revision that it has read
        case INTERACTIVE, ROLLBACK -> interact(writing, via);
        case READ_ONLY -> interact(TransactionOptions.reading(), via);
      };
    } catch (VarveException e) {
      // The server cannot record a 429 or a 503, so a late copy of the proxy may still run.
      boolean isBusy = e.status() == 429 || e.status() == 503;
      boolean isUnknown = (e instanceof UnknownOutcomeException || isBusy) && Step.writes(steps);
      return failed(isUnknown ? Outcome.INFO : Outcome.FAIL, e.code());
    }
  }

  /** An append reads its list first, and the transaction requires the list to be unchanged. */
  private Completion oneShot() {
    List<VarveCondition> conditions = new ArrayList<>();
    List<VarveOperation> operations = new ArrayList<>();
    Map<Long, Object> lists = new HashMap<>();
    for (Step step : steps) {
      if (step.kind() == Kind.APPEND) {
        String key = keys.name(step.key());
        Object before = lists.get(step.key());
        if (before == null) {
          Optional<VarveEntry> entry = client.get(key);
          conditions.add(entry.map(VarveCondition::unchanged).orElse(VarveCondition.absent(key)));
          before = value(entry);
        }
        Object after = step.applyTo(before);
        lists.put(step.key(), after);
        operations.add(VarveOperation.put(key, Edn.print(after)));
      } else {
        operations.add(operation(step));
      }
    }
    if (Step.writes(steps)) {
      operations.add(VarveOperation.put(marker, "0"));
    }
    ConditionalTransaction.Result result =
        client.run(
            ConditionalTransaction.when(conditions.toArray(VarveCondition[]::new))
                .then(operations.toArray(VarveOperation[]::new)));
    if (!result.succeeded()) {
      return failed(Outcome.FAIL, "COMPARE_FAILED");
    }
    for (int i = 0; i < steps.size(); i++) {
      completed.add(withResult(steps.get(i), result.results(), i));
    }
    return committed(result.revision());
  }

  private Completion interact(TransactionOptions options, Via via) {
    try (VarveTransaction transaction = client.begin(options)) {
      for (Step step : steps) {
        String key = keys.name(step.key());
        if (step.kind() == Kind.APPEND || step.kind() == Kind.ADD) {
          transaction.put(key, Edn.print(step.applyTo(value(transaction.get(key)))));
          completed.add(step);
        } else if (step.kind() == Kind.WRITE) { // waits in the client for the next call
          transaction.put(key, Edn.print(step.value()));
          completed.add(step);
        } else {
          completed.add(withResult(step, transaction.run(operation(step)), 0));
        }
      }
      if (Step.writes(steps)) {
        transaction.put(marker, "0");
      }
      details.put(Edn.keyword("snapshot"), transaction.snapshotRevision());
      if (via == Via.ROLLBACK) {
        return failed(Outcome.FAIL, "ROLLED_BACK");
      }
      return switch (transaction.commit()) {
        case CommitOutcome.Committed commit -> committed(commit.revision());
        case CommitOutcome.Conflicted conflict -> failed(Outcome.FAIL, conflict.problem().code());
        case CommitOutcome.RolledBack rollback -> failed(Outcome.FAIL, rollback.problem().code());
      };
    }
  }

  private VarveOperation operation(Step step) {
    String key = keys.name(step.key());
    VarveScan range = VarveScan.range(key, keys.name(step.end()));
    return switch (step.kind()) {
      case READ -> VarveOperation.get(key);
      case WRITE -> VarveOperation.put(key, Edn.print(step.value()));
      case ADD -> VarveOperation.add(key, (Long) step.value());
      case DELETE -> VarveOperation.delete(key);
      case SCAN -> VarveOperation.scan(range);
      case COUNT -> VarveOperation.count(range);
      case DELETE_RANGE -> VarveOperation.deleteRange(range);
      case APPEND -> throw new IllegalArgumentException("An append is a read and a put: " + step);
    };
  }

  private Step withResult(Step step, OperationResults results, int index) {
    return switch (step.kind()) {
      case READ -> step.withValue(value(results.entry(index)));
      case SCAN -> {
        Map<Long, Object> values = new TreeMap<>();
        for (VarveEntry entry : results.entries(index)) {
          long number = Long.parseLong(entry.key().text().substring(keys.prefix().length()));
          values.put(number, Edn.parse(entry.text()));
        }
        yield step.withValue(values);
      }
      case COUNT -> step.withValue(results.count(index));
      default -> step;
    };
  }

  private static Object value(Optional<VarveEntry> entry) {
    return entry.isPresent() ? Edn.parse(entry.get().text()) : Edn.NIL;
  }

  private Completion committed(long revision) {
    details.put(Edn.keyword("revision"), revision);
    return new Completion(Outcome.OK, completed, details);
  }

  private Completion failed(Outcome outcome, String code) {
    details.put(Edn.keyword("error"), Edn.keyword(code));
    return new Completion(outcome, steps, details);
  }
}
