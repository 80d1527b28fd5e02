package io.varve.web.limits;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.varve.store.SessionScope;
import io.varve.txn.ops.Condition;
import io.varve.txn.ops.Operation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * Runs long work of requests on pools of platform threads, apart from the short calls, which stay
 * on the virtual thread of their request. Thread-safe.
 *
 * <p>A virtual thread that computes keeps its carrier to the end, and there is one carrier per
 * processor, so a few scans would hold up every write and every probe. Threads of a pool share the
 * processors with the carriers, and the operating system schedules them fairly. Tasks take turns:
 * long work is split into many tasks. See docs/internals/service.md.
 */
@Component
public final class WorkPools implements AutoCloseable {
  /** A body or a response above this size is parsed, written and hashed on a pool. */
  public static final int LARGE_BYTES = 64 << 10;

  /** The number of operations or items at which a transaction or a response counts as large. */
  static final int LARGE_OPERATIONS = 256;

  private final WorkPool work;
  private final WorkPool writes;
  private final WorkPool jobs;
  private final SessionScope session;
  private final ObservationRegistry observations;

  WorkPools(
      WebLimits limits, SessionScope session, ObjectProvider<ObservationRegistry> observations) {
    PoolSettings settings = limits.pools();
    this.work = new WorkPool("scans", settings.work(), settings.waiting());
    this.writes = new WorkPool("large writes", settings.writes(), settings.waiting());
    this.jobs = new WorkPool("jobs", settings.jobs(), settings.waiting());
    this.session = session;
    this.observations = observations.getIfAvailable(() -> ObservationRegistry.NOOP);
  }

  /** The pools, by their name in metrics. */
  Map<String, WorkPool> pools() {
    return Map.of("work", work, "write", writes, "job", jobs);
  }

  /** Runs a task that only computes and reads: it scans, parses, writes JSON or hashes. */
  public <T extends @Nullable Object, E extends Exception> T work(Bulkhead.Call<T, E> call)
      throws E {
    return work.run(inCallersContext(call));
  }

  /** Like {@link #work}, but never refused: for the next step of work that has begun. */
  public <T extends @Nullable Object, E extends Exception> T next(Bulkhead.Call<T, E> call)
      throws E {
    return work.runNext(inCallersContext(call));
  }

  /** Like {@link #work} if {@code isLong}; otherwise runs the call on the calling thread. */
  public <T extends @Nullable Object, E extends Exception> T workIf(
      boolean isLong, Bulkhead.Call<T, E> call) throws E {
    return isLong ? work(call) : call.run();
  }

  /** Like {@link #workIf}, for a task without a result. */
  public void runIf(boolean isLong, Runnable task) {
    var _ =
        workIf(
            isLong,
            () -> {
              task.run();
              return true;
            });
  }

  /** Runs and commits a transaction that is large or scans. It may wait for the log. */
  public <T extends @Nullable Object, E extends Exception> T write(Bulkhead.Call<T, E> call)
      throws E {
    return writes.run(inCallersContext(call));
  }

  /** Runs maintenance that an operator has requested, which may take minutes. */
  public <T extends @Nullable Object, E extends Exception> T job(Bulkhead.Call<T, E> call)
      throws E {
    return jobs.run(inCallersContext(call));
  }

  /** Returns a task that uses the store and the observation of the calling thread. */
  private <T extends @Nullable Object, E extends Exception> Bulkhead.Call<T, E> inCallersContext(
      Bulkhead.Call<T, E> call) {
    ScopedValue.Carrier binding = session.binding();
    Observation parent = WorkPool.isInPool() ? null : observations.getCurrentObservation();
    if (parent == null) {
      return () -> binding.call(call::run);
    }
    return () -> {
      try (Observation.Scope _ = parent.openScope()) {
        return binding.call(call::run);
      }
    };
  }

  /**
   * Whether operations are too large for a short call: there are many operations, one of them scans
   * many keys, or the {@code share} of their request holds many bytes.
   */
  public static boolean isLarge(ByteBudget.Share share, List<Operation> operations) {
    return isLarge(share, operations.size()) || operations.stream().anyMatch(Operation::isLong);
  }

  /** Whether a response has many items, or the {@code share} of its request holds many bytes. */
  public static boolean isLarge(ByteBudget.Share share, int itemCount) {
    return itemCount >= LARGE_OPERATIONS || share.bytes() > LARGE_BYTES;
  }

  /** Whether one of these conditions may look through many keys. */
  public static boolean isLarge(List<Condition> conditions) {
    for (Condition condition : conditions) {
      if (condition instanceof Condition.Unchanged
          || (condition instanceof Condition.OfCount count && count.count() >= LARGE_OPERATIONS)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    work.close();
    writes.close();
    jobs.close();
  }
}
