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
    var meters = new Meters(registry);
    execution =
        meters.timer(
            "varve.evm.block.execution",
            "Time to execute the transactions of a block, without its commit",
            HistogramBounds.ofPhases());
    succeeded = transactions(meters.tag("outcome", "succeeded"));
    failed = transactions(meters.tag("outcome", "failed"));
    refused = transactions(meters.tag("outcome", "refused"));
    reexecuted =
        meters.counter(
            "varve.evm.reexecutions",
            "Transactions re-executed after a conflict in parallel execution");
    gas = meters.counter("varve.evm.gas", "Gas used by blocks");
  }

  private static Counter transactions(Meters ofOutcome) {
    return ofOutcome.counter(
        "varve.evm.transactions",
        "Transactions of the chain, by outcome; a failed transaction is in a"
            + " block, and a refused transaction is not");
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
