package io.varve.etcd.store;

import java.util.function.Supplier;

/** Runs the steps of long scans on platform threads. Thread-safe. */
public interface ScanPool {
  /** Runs {@code step}, and waits for its result. */
  <T> T run(Supplier<T> step);
}
