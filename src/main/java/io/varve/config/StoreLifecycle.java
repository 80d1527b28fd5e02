package io.varve.config;

import io.varve.config.settings.LimitsProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.feed.FeedEndReason;
import io.varve.model.status.StoreState;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.MvccStore;
import io.varve.runtime.MemoryBudget;
import io.varve.runtime.MemoryLimit;
import io.varve.store.StoreManager;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;

/**
 * Closes the store after everything that uses it. The web server and the jobs have higher phases,
 * so they start later and stop earlier.
 */
final class StoreLifecycle extends OneTimeLifecycle implements DisposableBean, ExitCodeGenerator {
  private static final Logger log = LoggerFactory.getLogger(StoreLifecycle.class);

  private final StoreManager storeManager;
  private final StoreProperties settings;
  private final MemoryBudget memory;
  private final LimitsProperties limits;
  private final AtomicBoolean closing = new AtomicBoolean();
  private volatile boolean closed;

  StoreLifecycle(
      StoreManager storeManager,
      StoreProperties settings,
      MemoryBudget memory,
      LimitsProperties limits) {
    super(Phase.STORE);
    this.limits = limits;
    this.storeManager = storeManager;
    this.settings = settings;
    this.memory = memory;
  }

  @Override
  void onStart() {
    MvccStore store = storeManager.store();
    StoreStatus status = store.status();
    log.info(
        "Store {} is {} at revision {}, {}, in {}",
        store.storeId(),
        status.state(),
        status.revisions().visible(),
        store.durability(),
        settings.dataDir().toAbsolutePath().normalize());
    logMemory();
    if (status.state() == StoreState.READ_ONLY) {
      log.error("The store is read-only. {}", status.stateReason());
    }
    if (settings.recovery().acceptDataLoss()) {
      log.warn(
          "varve.recovery.accept-data-loss is true, so the store accepts writes even if commits are"
              + " missing. Remove the setting now, or a later loss will go unnoticed. Revisions"
              + " lost so far: {}",
          status.revisions().lost());
    }
  }

  private void logMemory() {
    log.info(
        "Memory: the heap has {} MB, and grows with the load up to {} MB; the block cache up to {}"
            + " MB, and the read cache takes spare memory up to {} MB. The limit is {} MB, from {}."
            + " A value may have {} KB",
        Runtime.getRuntime().totalMemory() >> 20,
        Runtime.getRuntime().maxMemory() >> 20,
        memory.blockCacheBytes() >> 20,
        settings.cache().maxBytes().toMegabytes(),
        memory.limitBytes() >> 20,
        memory.limitBytes() < MemoryLimit.machineBytes()
            ? MemoryLimit.VARIABLE
            : "the machine or container; VARVE_MEMORY sets a lower one",
        limits.valueBytes().toKilobytes());
    if (Runtime.getRuntime().maxMemory() > memory.heapBytes()) {
      log.warn(
          "VARVE_MEMORY sizes the caches and limits, but Java may take a heap of {} MB. Start with"
              + " bin/varve, or add -Xmx{}m",
          Runtime.getRuntime().maxMemory() >> 20,
          memory.heapBytes() >> 20);
    }
  }

  /**
   * Ends all watches when the service stops. The server waits for requests to end, and watches do
   * not end by themselves.
   */
  @EventListener
  void endWatches(ContextClosedEvent event) {
    storeManager.latest().feed().end(FeedEndReason.SHUTTING_DOWN);
  }

  @Override
  void onStop() {
    close();
  }

  /**
   * Closes the store on a separate thread, so that the phase can time out if closing takes too
   * long.
   */
  @Override
  public void stop(Runnable callback) {
    Thread.ofPlatform()
        .name("varve-close")
        .daemon()
        .start(
            () -> {
              try {
                stop();
              } finally {
                callback.run();
              }
            });
  }

  /** Closes the store if the start failed before {@link #start()} was called. */
  @Override
  public void destroy() {
    close();
  }

  private void close() {
    if (!closing.compareAndSet(false, true)) {
      return;
    }
    try {
      storeManager.close();
      closed = true;
      log.info("Store closed at revision {}", storeManager.visible());
    } catch (RuntimeException e) {
      log.error("The store did not close cleanly; the next start will recover it.", e);
    }
  }

  /** Returns the exit status of the process: 0 if the store was flushed and closed. */
  @Override
  public int getExitCode() {
    return closed ? 0 : 1;
  }
}
