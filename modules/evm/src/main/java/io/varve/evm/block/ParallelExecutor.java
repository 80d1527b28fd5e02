package io.varve.evm.block;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Executes the transactions of a block on several threads, with the same result as executing them
 * in order. Thread-safe.
 */
public final class ParallelExecutor implements AutoCloseable {
  /*
   * Optimistic execution with validation in order (Kung and Robinson, 1981; by values, as in NOrec:
   * Dalessandro, Spear and Scott, 2010).
   *
   * The calling thread alone changes the state, one transaction after the other. The other threads
   * run later transactions on the state as it is, and record what they read. The machine is a
   * function of its reads. So a result whose reads are all current at its turn equals the serial
   * one. Otherwise the calling thread runs the transaction again.
   *
   * The calling thread never waits for a result: it runs ahead too, or runs the transaction itself.
   * Running ahead ends when most of it is in vain. It also ends after a block's worth of gas, which
   * bounds the memory of the results.
   */

  /**
   * How many re-executions are tolerated before the executor checks whether speculation still pays
   * off for the block.
   */
  private static final int TOLERATED_REEXECUTIONS = 8;

  private final int threads;
  private final ExecutorService workers;

  /**
   * The result of a block.
   *
   * @param executions the results of the leading transactions that fit in the block
   * @param changes the state changes of all valid transactions, including tips
   * @param reexecuted how many transactions ran again because data that they had read had changed
   */
  public record Result(List<ExecutionResult> executions, StateChanges changes, int reexecuted) {}

  /**
   * Creates an executor with {@code threads} threads, including the caller's thread. With 1,
   * transactions are executed serially.
   */
  public ParallelExecutor(int threads) {
    this.threads = threads;
    this.workers =
        Executors.newFixedThreadPool(
            Math.max(1, threads - 1),
            Thread.ofPlatform().name("varve-evm-parallel").daemon().factory());
  }

  /**
   * Executes transactions in order until the block is full. {@code state} must be thread-safe; its
   * exceptions propagate to the caller.
   */
  public Result execute(
      WorldState state, BlockContext block, List<SignedTransaction> transactions) {
    Run run = new Run(new StateOverlay(state), block, transactions);
    List<CompletableFuture<Void>> helping = new ArrayList<>();
    try {
      for (int i = 1; i < Math.min(threads, transactions.size()); i++) {
        helping.add(CompletableFuture.runAsync(run::runAhead, workers));
      }
      return run.inOrder();
    } finally {
      run.runsAhead = false;
      helping.forEach(CompletableFuture::join);
    }
  }

  /** Executes transactions like {@link #execute}, but only on the calling thread. */
  public static Result executeSerially(
      WorldState state, BlockContext block, List<SignedTransaction> transactions) {
    return new Run(new StateOverlay(state), block, transactions).inOrder();
  }

  @Override
  public void close() {
    workers.close();
  }

  private record Speculation(ExecutionResult execution, ReadSet reads) {}

  /** The execution of one block. */
  private static final class Run {
    private final StateOverlay state;
    private final BlockContext block;
    private final List<SignedTransaction> transactions;
    private final AtomicReferenceArray<@Nullable Speculation> speculations;

    /** The index of the first transaction that no thread has taken yet. */
    private final AtomicInteger untaken = new AtomicInteger();

    private final AtomicLong speculatedGas = new AtomicLong();
    private volatile boolean runsAhead = true;

    /** Used by the calling thread alone. */
    private int reexecuted;

    Run(StateOverlay state, BlockContext block, List<SignedTransaction> transactions) {
      this.state = state;
      this.block = block;
      this.transactions = transactions;
      this.speculations = new AtomicReferenceArray<>(transactions.size());
    }

    Result inOrder() {
      List<ExecutionResult> executions = new ArrayList<>(transactions.size());
      long gas = block.gasLimit();
      long blobGas = block.maxBlobGas();
      for (int i = 0; i < transactions.size(); i++) {
        Transaction next = transactions.get(i).transaction();
        // The first one always runs: if it does not fit, the machine finds it invalid.
        if (i > 0 && (next.gasLimit() > gas || next.blobGas() > blobGas)) {
          break;
        }
        ExecutionResult execution = resultOf(i);
        executions.add(execution);
        if (execution instanceof ExecutionResult.Done done) {
          state.apply(done, block.coinbase());
          gas -= done.gasUsed();
          blobGas -= next.blobGas();
        }
      }
      return new Result(executions, state.changes(), reexecuted);
    }

    private ExecutionResult resultOf(int index) {
      boolean isTaken = !untaken.compareAndSet(index, index + 1);
      while (isTaken && speculations.get(index) == null) {
        if (!speculate()) {
          break;
        }
      }
      Speculation speculation = speculations.get(index);
      if (speculation != null) {
        if (speculation.reads().isCurrent()) {
          return speculation.execution();
        }
        if (++reexecuted > TOLERATED_REEXECUTIONS + index / 2) {
          runsAhead = false;
        }
      }
      return execute(state, index, () -> {});
    }

    void runAhead() {
      while (speculate()) {}
    }

    /** Runs the next untaken transaction speculatively. Returns false if there is no more work. */
    private boolean speculate() {
      if (!runsAhead || speculatedGas.get() > block.gasLimit()) {
        return false;
      }
      int index = untaken.getAndIncrement();
      if (index >= transactions.size()) {
        return false;
      }
      ReadSet reads = new ReadSet(state);
      try {
        ExecutionResult execution = execute(reads, index, this::requireRunsAhead);
        if (execution instanceof ExecutionResult.Done done) {
          speculatedGas.addAndGet(done.gasUsed());
        }
        speculations.set(index, new Speculation(execution, reads));
      } catch (RuntimeException e) {
        runsAhead = false; // a real failure happens again at the turn of the transaction
      }
      return true;
    }

    private ExecutionResult execute(WorldState from, int index, Runnable checkWanted) {
      return Execution.of(from, block, transactions.get(index), checkWanted).run(null);
    }

    private void requireRunsAhead() {
      if (!runsAhead) {
        throw new CancellationException();
      }
    }
  }
}
