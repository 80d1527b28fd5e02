package io.varve.cluster.migration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.mvcc.schema.StoreFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Holds back the records of the newest format until all members of the cluster know them.
 * Thread-safe.
 *
 * <p>The gate is open when the store has the newest format. Only an entry of the Raft log raises
 * the format of a node, and the leader proposes that entry once every member has reported that it
 * reads the format. Each store therefore has the format before it gets a record of it. The gate
 * stays open when members are down, and {@link VersionCheck} refuses older nodes from then on.
 */
public final class FormatGate {
  private static final long PROPOSAL_TIMEOUT_SECONDS = 60;

  private final IntSupplier storeFormat;

  @GuardedBy("this")
  private int additions;

  /** Written under the lock. */
  private volatile CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);

  public FormatGate(IntSupplier storeFormat) {
    this.storeFormat = storeFormat;
  }

  /** Whether a node whose store has this format may write all kinds of records. */
  public static boolean isOpenAt(int storeFormat) {
    return storeFormat >= StoreFormat.NEWEST;
  }

  /** Returns the format that the other nodes must read, including a format that is proposed. */
  public int required() {
    return proposal.isDone() ? storeFormat.getAsInt() : StoreFormat.NEWEST;
  }

  /**
   * Proposes the newest format if all members read it. Called by the leader; returns at once.
   *
   * @param readByOthers the newest format that each other member reads; 0 if it does not respond
   * @param propose appends the entry to the Raft log, and completes when the entry is applied
   */
  public synchronized void tryToOpen(
      Supplier<List<Integer>> readByOthers, IntFunction<CompletableFuture<?>> propose) {
    if (additions == 0
        && !isOpenAt(required())
        && readByOthers.get().stream().allMatch(FormatGate::isOpenAt)) {
      proposal =
          propose.apply(StoreFormat.NEWEST).orTimeout(PROPOSAL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Runs the addition of a node, which may be older. The gate does not open meanwhile. */
  public void whileAdding(Runnable addition) {
    count(1);
    try {
      addition.run();
    } finally {
      count(-1);
    }
  }

  private synchronized void count(int change) {
    additions += change;
  }
}
