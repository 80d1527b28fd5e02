package io.varve.config;

import static java.util.Objects.requireNonNull;

import io.varve.config.settings.EvmProperties;
import io.varve.evm.Chain;
import io.varve.evm.ChainException;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccSettings;
import io.varve.store.StoreManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.context.SmartLifecycle;

/** Starts the chain once the store is open, and stops it after the last request. */
final class ChainLifecycle implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(ChainLifecycle.class);

  /** The chain starts after the store and its cluster, and before the web server. */
  private static final int PHASE = Integer.MIN_VALUE + 3000;

  private final Chain chain;
  private final EvmProperties evm;
  private final OwnedRange range;
  private final MvccSettings settings;
  private final StoreManager stores;
  private volatile boolean isRunning;

  ChainLifecycle(
      Chain chain,
      EvmProperties evm,
      @Qualifier("chainRange") OwnedRange range,
      MvccSettings settings,
      StoreManager stores) {
    this.chain = chain;
    this.evm = evm;
    this.range = range;
    this.settings = settings;
    this.stores = stores;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /** Returns false, because a closed chain cannot be started again. */
  @Override
  public boolean isPauseable() {
    return false;
  }

  @Override
  public void start() {
    RetentionCheck.requireUnsplit(
        range, settings.retention().over(stores.latest().store().retention().policy()));
    try {
      chain.start();
    } catch (ChainException e) {
      throw new FailureAnalyzedException(
          requireNonNull(e.getMessage()),
          "Use the settings that the chain was created with, or set varve.evm.chain to the name of"
              + " a new chain. Nothing was changed.",
          e);
    }
    isRunning = true;
    log.info(
        "Chain {} with id {} and the rules of {} is at block {}; JSON-RPC at /v1/evm/{}{}",
        evm.chain(),
        evm.chainId(),
        evm.fork(),
        chain.headNumber(),
        evm.chain(),
        evm.port() == null ? "" : " and on port " + evm.port());
    if (evm.dev()) {
      log.warn(
          "Chain {} is a dev chain: the keys of its accounts are public, and every writer can"
              + " revert it. Keep nothing of value there.",
          evm.chain());
    }
  }

  @Override
  public void stop() {
    isRunning = false;
    chain.close();
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }
}
