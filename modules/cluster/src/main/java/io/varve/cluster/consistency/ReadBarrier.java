package io.varve.cluster.consistency;

import io.varve.cluster.peer.PeerStream;
import io.varve.cluster.read.ReadIndex;
import io.varve.cluster.replica.ReplicatedStore;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a read of the local store is linearizable. Thread-safe.
 *
 * @param keepsUp whether this node, as a follower, is in service and close to its leader
 */
public record ReadBarrier(
    ReplicatedStore store,
    ReadIndex readIndex,
    DivergenceCheck divergence,
    BooleanSupplier keepsUp) {
  private static final Logger log = LoggerFactory.getLogger(ReadBarrier.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Returns whether the store has become current within a second. */
  public boolean await() throws InterruptedException {
    if (!store.isTrusted() || !(store.isLeading() || keepsUp.getAsBoolean())) {
      return false;
    }
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    try {
      long index = readIndex.next().get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      return index != PeerStream.NONE
          && store.awaitApplied(index, deadlineNanos)
          && (store.isLeading() || divergence.awaitConfirmed(deadlineNanos));
    } catch (ExecutionException | TimeoutException e) {
      log.debug("No leader has confirmed a read index", e);
      return false;
    }
  }

  /** Returns whether this node leads, both before and after {@link #await} has succeeded. */
  public boolean awaitAsLeader() throws InterruptedException {
    return store.isLeading() && await() && store.isLeading();
  }
}
