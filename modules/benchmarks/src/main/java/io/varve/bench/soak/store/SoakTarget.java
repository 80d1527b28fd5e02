package io.varve.bench.soak.store;

import java.util.List;
import java.util.Optional;

/** A store and its life. Thread-safe. */
public interface SoakTarget extends AutoCloseable {
  /** What it is, for the report. */
  String describe();

  /** The store as it is open now; throws while it is being restarted. */
  SoakStore store();

  /** What a failure means. */
  CallFailure explain(RuntimeException failure);

  /** What of the past can be relied on. */
  RetentionGuarantee retention();

  /** What the process takes now. */
  ResourceUsage figures();

  /** What maintenance has done so far. */
  MaintenanceCounts maintenance();

  /** Its checkpoints, if it can make any. */
  Optional<SoakCheckpoints> checkpoints();

  /** Begins to follow the keys below a prefix in each way that it offers. */
  List<SoakCopy> copies(String prefix);

  /**
   * Begins reads below a prefix and never ends them, as a client that crashes. They must expire.
   */
  void abandonWork(String prefix);

  /** Closes the store and opens it again, while others use it; if that can be done from here. */
  Optional<Runnable> restart();

  /** Goes up when a restart begins and when it ends, so it is odd in between. */
  long epoch();

  /** Waits while the store is being restarted. */
  void awaitOpen() throws InterruptedException;

  /** Closes it for good, and removes what it has made for itself. */
  @Override
  void close();
}
