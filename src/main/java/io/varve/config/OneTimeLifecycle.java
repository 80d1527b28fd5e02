package io.varve.config;

import org.springframework.context.SmartLifecycle;

/** A part of the service that starts once, before the jobs and the web server, and stops after. */
abstract class OneTimeLifecycle implements SmartLifecycle {
  /** The order in which the parts start. They stop in the reverse order. */
  enum Phase {
    STORE(1000),
    CLUSTER(2000),
    /** The parts that use the store and its cluster. */
    FEATURES(3000);

    private final int offset;

    Phase(int offset) {
      this.offset = offset;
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
    return Integer.MIN_VALUE + phase.offset;
  }

  /** Returns false, because a paused context may be resumed, but a stopped part cannot be. */
  @Override
  public final boolean isPauseable() {
    return false;
  }
}
