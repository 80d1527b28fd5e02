package io.varve.evm.trace;

import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.Opcodes;
import io.varve.evm.machine.TraceStep;
import io.varve.evm.machine.Tracer;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records each instruction, as {@code debug_traceTransaction} does by default. Not thread-safe. */
public final class StructLogTracer implements Tracer {
  /**
   * The details to record.
   *
   * @param maxSteps the maximum number of steps to record; 0 for no limit
   * @param limit bounds the size of the recorded data
   */
  public record Options(
      boolean stack,
      boolean memory,
      boolean storage,
      boolean returnData,
      long maxSteps,
      TraceSizeLimit limit) {}

  /**
   * An instruction, and the state of the machine before the instruction. A detail that was not
   * asked for is null.
   *
   * @param depth 1 for the code that the transaction calls
   * @param stack the words from the bottom to the top
   * @param storage only for SLOAD and SSTORE: the slots of this contract that were used so far
   */
  public record StructLog(
      int pc,
      String op,
      long gas,
      long gasCost,
      int depth,
      long refund,
      @Nullable List<Word> stack,
      @Nullable Data memory,
      @Nullable Data returnData,
      @Nullable Map<Word, Word> storage,
      @Nullable Status error) {
    private StructLog completed(
        long cost, @Nullable Map<Word, Word> slots, @Nullable Status failure) {
      return new StructLog(
          pc, op, gas, cost, depth, refund, stack, memory, returnData, slots, failure);
    }
  }

  private final Options options;
  private final TraceSizeLimit budget;
  private final List<StructLog> logs = new ArrayList<>();
  private final Map<Address, SortedMap<Word, Word>> usedSlots = new HashMap<>();
  private @Nullable StructLog running;
  private @Nullable Map<Word, Word> runningSlots;

  /** Creates a tracer for one execution. */
  public StructLogTracer(Options options) {
    this.options = options;
    this.budget = options.limit();
  }

  /** Returns the instructions in the order in which they ran. */
  public List<StructLog> logs() {
    return Collections.unmodifiableList(logs);
  }

  @Override
  public boolean wantsSteps() {
    return true;
  }

  @Override
  public void beforeStep(TraceStep step) {
    if (options.maxSteps() > 0 && logs.size() >= options.maxSteps()) {
      return;
    }
    budget.spend(
        TraceSizeLimit.ENTRY_BYTES
            + (options.stack() ? (long) Word.BYTES * step.stackSize() : 0)
            + (options.memory() ? step.memory().length() : 0)
            + (options.returnData() ? step.returnData().length() : 0));
    running =
        new StructLog(
            step.pc(),
            Opcodes.name(step.opcode()),
            step.gas(),
            0,
            step.message().depth() + 1,
            step.refund(),
            options.stack() ? stackOf(step) : null,
            options.memory() ? step.memory().toData() : null,
            options.returnData() ? step.returnData().toData() : null,
            null,
            null);
  }

  private static List<Word> stackOf(TraceStep step) {
    Word[] words = new Word[step.stackSize()];
    Arrays.setAll(words, i -> step.stack(words.length - 1 - i));
    return List.of(words);
  }

  @Override
  public void storage(Address address, Word key, Word value) {
    if (running != null && options.storage()) {
      SortedMap<Word, Word> slots = usedSlots.computeIfAbsent(address, _ -> new TreeMap<>());
      slots.put(key, value);
      budget.spend(2L * Word.BYTES * slots.size());
      runningSlots = new TreeMap<>(slots);
    }
  }

  @Override
  public void afterStep(long gasCost, @Nullable Status failure) {
    if (running != null) {
      logs.add(running.completed(gasCost, runningSlots, failure));
      running = null;
      runningSlots = null;
    }
  }
}
