package io.varve.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.evm.ChainListener;
import io.varve.evm.model.BlockHeader;
import java.util.concurrent.TimeUnit;

/** Counts the blocks that this node builds, and their transactions. Thread-safe. */
public final class EvmMeters implements ChainListener {
  private final Timer execution;
  private final Counter succeeded;
  private final Counter failed;
  private final Counter refused;
  private final Counter reexecuted;
  private final Counter gas;

  public EvmMeters(MeterRegistry registry) {
    execution =
        Timer.builder("varve.evm.block.execution")
            .description("Time to execute the transactions of a block, without its commit")
            .serviceLevelObjectives(HistogramBounds.ofPhases())
            .register(registry);
    succeeded = transactions("succeeded", registry);
    failed = transactions("failed", registry);
    refused = transactions("refused", registry);
    reexecuted =
        Counter.builder("varve.evm.reexecutions")
            .description("Transactions re-executed after a conflict in parallel execution")
            .register(registry);
    gas = Counter.builder("varve.evm.gas").description("Gas used by blocks").register(registry);
  }

  private static Counter transactions(String outcome, MeterRegistry registry) {
    return Counter.builder("varve.evm.transactions")
        .tag("outcome", outcome)
        .description(
            "Transactions of the chain, by outcome; a failed transaction is in a"
                + " block, and a refused transaction is not")
        .register(registry);
  }

  @Override
  public void blockCommitted(
      BlockHeader header, int transactions, int failed, int reexecuted, long executionNanos) {
    execution.record(executionNanos, TimeUnit.NANOSECONDS);
    gas.increment((double) header.gasUsed());
    succeeded.increment(transactions - failed);
    this.failed.increment(failed);
    this.reexecuted.increment(reexecuted);
  }

  @Override
  public void refused() {
    refused.increment();
  }
}
