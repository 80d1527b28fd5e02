package io.varve.spring.config;

import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveScan;
import io.varve.client.watch.RangeCache;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Reloads the configuration in a dedicated thread whenever the imported keys may have changed. */
final class ConfigurationWatcher implements AutoCloseable {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final VarveClient client;
  private final Supplier<Set<String>> reload;
  private final Thread thread = new Thread(this::run, "varve-configuration");
  private final Semaphore changes = new Semaphore(0);

  /**
   * The caches serve only to signal changes. A reload reads all prefixes from the server again,
   * because one commit may span several caches.
   */
  private final Map<String, RangeCache> caches = new HashMap<>();

  private volatile boolean isConnected;
  private volatile boolean isClosed;

  /**
   * Creates a watcher. The function {@code reload} reloads the configuration and returns the
   * prefixes to watch, or throws if it cannot read the keys.
   */
  ConfigurationWatcher(VarveClient client, Supplier<Set<String>> reload) {
    this.client = client;
    this.reload = reload;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Returns whether the watches of all prefixes are connected, so that a commit would be noticed
   * now.
   */
  boolean isConnected() {
    return isConnected;
  }

  private void run() {
    boolean isStale = true;
    boolean hasFailed = false;
    try {
      while (!isClosed) {
        if (isStale) {
          hasFailed = !tryReload(hasFailed);
        }
        boolean isSignaled = changes.tryAcquire(RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        changes.drainPermits();
        boolean wasConnected = isConnected;
        isConnected = !caches.isEmpty() && caches.values().stream().allMatch(RangeCache::isCurrent);
        // Reload after connecting too, because a cache that starts empty signals no change even if
        // the last key of its prefix has just been deleted.
        isStale = hasFailed || isSignaled || (isConnected && !wasConnected);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean tryReload(boolean hasFailedBefore) {
    try {
      reload.get().forEach(prefix -> caches.computeIfAbsent(prefix, this::watch));
      return true;
    } catch (RuntimeException e) {
      if (!hasFailedBefore && !isClosed) {
        String message = "Cannot reload the configuration from Varve, and will try again. ";
        if (e instanceof VarveException refused) {
          log.warn(message + refused.problem());
        } else {
          log.warn(message, e);
        }
      }
      return false;
    }
  }

  private RangeCache watch(String prefix) {
    RangeCache cache = client.cache(VarveScan.prefix(prefix));
    cache.onChange(unused -> changes.release());
    changes.release(); // the cache may have changed before it had the listener
    return cache;
  }

  /** Closes the client, and waits for a running refresh of the beans. */
  @Override
  public void close() {
    isClosed = true;
    client.close();
    changes.release();
    try {
      thread.join(STOP_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
