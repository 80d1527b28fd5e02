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

/** Starts the chain once the store is open, and stops it after the last request. */
final class ChainLifecycle extends OneTimeLifecycle {
  private static final Logger log = LoggerFactory.getLogger(ChainLifecycle.class);

  private final Chain chain;
  private final EvmProperties evm;
  private final OwnedRange range;
  private final MvccSettings settings;
  private final StoreManager stores;

  ChainLifecycle(
      Chain chain,
      EvmProperties evm,
      @Qualifier("chainRange") OwnedRange range,
      MvccSettings settings,
      StoreManager stores) {
    super(Phase.FEATURES);
    this.chain = chain;
    this.evm = evm;
    this.range = range;
    this.settings = settings;
    this.stores = stores;
  }

  @Override
  void onStart() {
    RetentionCheck.requireUnsplit(
        range, settings.history().retention().over(stores.latest().store().retention().policy()));
    try {
      chain.start();
    } catch (ChainException e) {
      throw new FailureAnalyzedException(
          requireNonNull(e.getMessage()),
          "Use the settings that the chain was created with, or set varve.evm.chain to the name of"
              + " a new chain. Nothing was changed.",
          e);
    }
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
  void onStop() {
    chain.close();
  }
}
