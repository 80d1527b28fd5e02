package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.evm.Chain;

/**
 * Gauges of the chain. Their values come from the store, and a scrape must never wait for a disk,
 * so one thread reads the values periodically and all other threads see cached values.
 */
public final class ChainGauges implements MeterBinder {
  private final Chain chain;

  private volatile double head = Double.NaN;
  private volatile int mempoolCount;
  private volatile long mempoolBytes;

  public ChainGauges(Chain chain) {
    this.chain = chain;
  }

  /** Refreshes the gauges. Never throws. */
  public void refresh() {
    head = (double) chain.headNumber();
    mempoolCount = chain.mempoolCount();
    mempoolBytes = chain.mempoolBytes();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    meters.gauge("varve.evm.block.number", "Number of the newest block", () -> head);
    meters.gauge(
        "varve.evm.mempool.transactions",
        "Transactions in the mempool, waiting for a block or an earlier nonce",
        () -> mempoolCount);
    Meters bytes = meters.bytes();
    bytes.gauge(
        "varve.evm.mempool", "Encoded size of the transactions in the mempool", () -> mempoolBytes);
  }
}
