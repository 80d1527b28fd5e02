package io.varve.checkpoint;

import java.util.function.LongFunction;

/** Closes and reopens the running store, so that its files can be replaced. */
public interface StoreRestarter {
  /**
   * Closes the store and calls {@code work} with the highest revision that it may have given out.
   * Then calls {@link DataDirectoryRestore#finish} and opens the store in the data directory, even
   * if {@code work} threw. Returns or throws what {@code work} did.
   */
  RestoredCheckpoint whileClosed(LongFunction<RestoredCheckpoint> work);
}
