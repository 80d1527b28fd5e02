package io.varve.jobs;

import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccStore;
import java.lang.ref.WeakReference;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the runs of a job. An error is reported only until the store is reopened or restored,
 * because it says nothing about the next store. Written by one run at a time, and read by any
 * thread.
 *
 * @param <R> the result of a run
 */
final class JobHistory<R> {
  private final Supplier<MvccStore> store;
  private volatile JobTotals<R> totals;

  /** The store of the last failure. Weak, so that the memtables of a closed store are collected. */
  private volatile WeakReference<@Nullable MvccStore> failed = new WeakReference<>(null);

  JobHistory(Supplier<MvccStore> store, R none) {
    this.store = store;
    this.totals = new JobTotals<>(0, 0, none, null);
  }

  /**
   * Does a run, and counts it.
   *
   * @param sum adds the result to the earlier work; null if only a failure counts
   */
  <T> T record(Supplier<T> run, @Nullable BiFunction<R, T, R> sum) {
    try {
      T result = run.get();
      if (sum != null) {
        JobTotals<R> before = totals;
        R work = sum.apply(before.work(), result);
        totals = new JobTotals<>(before.runs() + 1, before.failures(), work, null);
      }
      return result;
    } catch (RuntimeException e) {
      failed = new WeakReference<>(inUse());
      JobTotals<R> before = totals;
      totals = new JobTotals<>(before.runs(), before.failures() + 1, before.work(), e.toString());
      throw e;
    }
  }

  JobTotals<R> totals() {
    JobTotals<R> all = totals;
    MvccStore now = inUse();
    return now == null || failed.refersTo(now)
        ? all
        : new JobTotals<>(all.runs(), all.failures(), all.work(), null);
  }

  private @Nullable MvccStore inUse() {
    try {
      return store.get();
    } catch (StoreException _) {
      return null;
    }
  }
}
