package io.varve.config;

import org.springframework.context.SmartLifecycle;

/** A part of the service that starts once, and stops once. */
abstract class OneTimeLifecycle implements SmartLifecycle {
  /** The order in which the parts start. They stop in the reverse order. */
  enum Phase {
    STORE(Integer.MIN_VALUE + 1000),
    CLUSTER(Integer.MIN_VALUE + 2000),
    /** The parts that use the store and its cluster, before the jobs and the web server. */
    FEATURES(Integer.MIN_VALUE + 3000),
    /** The parts that start after everything else. */
    LAST(DEFAULT_PHASE);

    private final int value;

    Phase(int value) {
      this.value = value;
    }
  }

  private final Phase phase;
  private volatile boolean isRunning;

  OneTimeLifecycle(Phase phase) {
    this.phase = phase;
  }

  abstract void onStart();

  abstract void onStop();

  @Override
  public final void start() {
    onStart();
    isRunning = true;
  }

  @Override
  public final void stop() {
    isRunning = false;
    onStop();
  }

  @Override
  public final boolean isRunning() {
    return isRunning;
  }

  @Override
  public final int getPhase() {
    return phase.value;
  }

  /** Returns false, because a paused context may be resumed, but a stopped part cannot be. */
  @Override
  public final boolean isPauseable() {
    return false;
  }
}
