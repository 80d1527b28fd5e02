package io.varve.evm.trace;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult.Done;
import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.Message;
import io.varve.evm.machine.Message.Kind;
import io.varve.evm.machine.Tracer;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the tree of calls, as the {@code callTracer} of Ethereum's nodes does. Not thread-safe.
 */
public final class CallTracer implements Tracer {
  /**
   * The details to record.
   *
   * @param limit bounds the size of the recorded data
   */
  public record Options(boolean onlyTopCall, boolean withLogs, TraceSizeLimit limit) {}

  /**
   * A message and the messages that it sent. The tree can be 1026 levels deep. The gas of the root
   * is the gas of the transaction.
   *
   * @param from the account that executed the instruction, even for DELEGATECALL
   * @param to null for a creation that failed
   * @param value wei; null for STATICCALL
   * @param logs the logs of this message that were not undone
   */
  public record Call(
      Kind kind,
      Address from,
      @Nullable Address to,
      @Nullable Word value,
      long gas,
      long gasUsed,
      Data input,
      Data output,
      Status status,
      List<Call> calls,
      List<CallLog> logs) {}

  /** A log, with the number of calls that its message had made before it. */
  public record CallLog(Log log, int position) {}

  /** A message that has not ended, with the number of logs in effect when it began. */
  private record Open(
      Message message, Data input, int logsBefore, List<Call> calls, List<CallLog> logs) {
    Call close(Status status, long gas, long gasUsed, Data output) {
      Kind kind = message.kind();
      return new Call(
          kind,
          kind == Kind.DELEGATECALL ? message.address() : message.caller(),
          kind.creates() && status != Status.SUCCESS ? null : message.codeAddress(),
          kind == Kind.STATICCALL ? null : message.value(),
          gas,
          gasUsed,
          input,
          output,
          status,
          calls,
          logs);
    }
  }

  private final Options options;
  private final TraceSizeLimit budget;
  private final List<Open> open = new ArrayList<>();

  /**
   * For each log that is still in effect, the list that holds it. With these lists, a failed
   * message can remove its logs without searching the tree.
   */
  private final List<List<CallLog>> logHolders = new ArrayList<>();

  private int unrecordedDepth;
  private long gasLimit;
  private @Nullable Call root;

  /** Creates a tracer for one execution. */
  public CallTracer(Options options) {
    this.options = options;
    this.budget = options.limit();
  }

  /**
   * Returns the call of the transaction.
   *
   * @throws IllegalStateException if no valid transaction has run to its end
   */
  public Call root() {
    if (root == null) {
      throw new IllegalStateException(
          "The trace is not available before a transaction has finished.");
    }
    return root;
  }

  @Override
  public void begin(BlockContext block, Transaction transaction) {
    gasLimit = transaction.gasLimit();
  }

  @Override
  public void enter(Message message) {
    if (options.onlyTopCall() && message.depth() > 0) {
      unrecordedDepth++;
      return;
    }
    budget.spend(TraceSizeLimit.ENTRY_BYTES + message.input().length());
    open.add(
        new Open(
            message,
            message.input().toData(),
            logHolders.size(),
            new ArrayList<>(),
            new ArrayList<>()));
  }

  @Override
  public void log(Log log) {
    if (options.withLogs() && unrecordedDepth == 0) {
      budget.spend(
          TraceSizeLimit.ENTRY_BYTES
              + (long) Word.BYTES * log.topics().size()
              + log.data().length());
      Open call = open.getLast();
      call.logs().add(new CallLog(log, call.calls().size()));
      logHolders.add(call.logs());
    }
  }

  @Override
  public void exit(Status status, long gasUsed, Data output) {
    if (unrecordedDepth > 0) {
      unrecordedDepth--;
      return;
    }
    budget.spend(output.length());
    Open call = open.getLast();
    while (status != Status.SUCCESS && logHolders.size() > call.logsBefore()) {
      logHolders.removeLast().removeLast();
    }
    if (open.size() > 1) {
      open.removeLast();
      open.getLast().calls().add(call.close(status, call.message().gas(), gasUsed, output));
    }
  }

  @Override
  public void end(Done done) {
    root = open.removeLast().close(done.status(), gasLimit, done.gasUsed(), done.output());
  }
}
