package io.varve.migration;

/**
 * The work of one step on one store. Each durable write of a step leaves a store that the next
 * start can continue with, and that Varve 0.5.0 can open.
 */
interface Migration {
  /** Whether the rows of the store show work for this step. Takes only a few point reads. */
  boolean isDue();

  /** Returns the free disk space that the remaining work needs. */
  default long bytesNeeded() {
    return 0;
  }

  /** Does the remaining work. Called only if the step {@link #isDue}. */
  void run();
}
