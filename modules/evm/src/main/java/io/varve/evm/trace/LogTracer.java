package io.varve.evm.trace;

import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.Message;
import io.varve.evm.machine.Tracer;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.Word;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/**
 * Collects the logs of a transaction that take effect. If asked to, it adds a log for each transfer
 * of ether, in the form of an ERC-20 transfer (ERC-7528). Gas bounds the size. Not thread-safe.
 */
public final class LogTracer implements Tracer {
  private static final Address ETHER = Address.parse("ee".repeat(Address.BYTES));
  private static final Word TRANSFER =
      Word.keccak("Transfer(address,address,uint256)".getBytes(StandardCharsets.US_ASCII));

  private final boolean withTransfers;
  private final List<Log> logs = new ArrayList<>();

  /** For each message that has not ended, the number of logs when it began. */
  private final Deque<Integer> logsBefore = new ArrayDeque<>();

  /** Creates a tracer for one execution. */
  public LogTracer(boolean withTransfers) {
    this.withTransfers = withTransfers;
  }

  /** Returns the logs in order. */
  public List<Log> logs() {
    return Collections.unmodifiableList(logs);
  }

  @Override
  public void enter(Message message) {
    logsBefore.push(logs.size());
    if (withTransfers && message.kind() != Message.Kind.DELEGATECALL && !message.value().isZero()) {
      List<Word> topics = List.of(TRANSFER, message.caller().toWord(), message.address().toWord());
      logs.add(new Log(ETHER, topics, Data.wrap(message.value().toBytes())));
    }
  }

  @Override
  public void log(Log log) {
    logs.add(log);
  }

  @Override
  public void exit(ExecutionResult.Status status, long gasUsed, Data output) {
    int before = logsBefore.pop();
    if (status != ExecutionResult.Status.SUCCESS) {
      logs.subList(before, logs.size()).clear();
    }
  }
}
