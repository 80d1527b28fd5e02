package io.varve.checkpoint;

import java.util.function.LongFunction;

/** Closes and reopens the running store, so that its files can be replaced. */
public interface StoreRestarter {
  /**
   * Closes the store, and calls {@code work} with the highest revision that the store may have
   * assigned. Then calls {@link DataDirectoryRestore#finish} and opens the store in the data
   * directory, even if {@code work} has thrown an exception. Returns the result of {@code work}, or
   * rethrows its exception.
   */
  RestoredCheckpoint whileClosed(LongFunction<RestoredCheckpoint> work);
}
