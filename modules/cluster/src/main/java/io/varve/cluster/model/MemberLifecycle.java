package io.varve.cluster.model;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the {@link MemberState} of this node, and allows only legal transitions. Thread-safe. */
public final class MemberLifecycle {
  private static final Logger log = LoggerFactory.getLogger(MemberLifecycle.class);

  private record Entered(MemberState state, long nanos) {}

  private volatile Entered current = new Entered(MemberState.STARTING, System.nanoTime());

  private volatile ShutdownPhase shutdownPhase = ShutdownPhase.RUNNING;

  public ShutdownPhase shutdownPhase() {
    return shutdownPhase;
  }

  /** Sets the phase that this node reports in its handshakes. */
  public void enter(ShutdownPhase next) {
    shutdownPhase = next;
  }

  public MemberState state() {
    return current.state;
  }

  /** Whether the node has been in {@code state} for at least {@code time}. */
  public boolean hasBeen(MemberState state, Duration time) {
    Entered now = current;
    return now.state == state && System.nanoTime() - now.nanos >= time.toNanos();
  }

  /**
   * Enters {@code next} if that is legal, and returns whether the state has changed. An illegal
   * transition is not an error, because events can race, such as a failure of the log and the
   * shutdown.
   */
  public synchronized boolean enter(MemberState next) {
    MemberState before = current.state;
    if (before == next || !before.mayPrecede(next)) {
      return false;
    }
    current = new Entered(next, System.nanoTime());
    log.debug("The state of this node has changed from {} to {}", before, next);
    return true;
  }
}
