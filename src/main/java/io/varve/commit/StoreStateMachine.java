package io.varve.commit;

import io.varve.model.PathRedactor;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.status.StoreState;

/** The state of a store, which decides whether reads and writes are allowed. Thread-safe. */
public final class StoreStateMachine {
  private volatile Standing standing = new Standing(StoreState.OPEN, "", false);

  /**
   * A state of the store.
   *
   * @param reason why the store is not open; empty while it is
   * @param passing whether the store will be opened again or replaced
   */
  private record Standing(StoreState state, String reason, boolean passing) {}

  public StoreState state() {
    return standing.state();
  }

  /** Why the store is not open, for clients; empty while it is. */
  public String reason() {
    return PathRedactor.removeFrom(standing.reason());
  }

  public boolean isOpen() {
    return standing.state() == StoreState.OPEN;
  }

  /** Whether the store changes, by commits of its own or of the leader that it follows. */
  public boolean isLive() {
    StoreState state = standing.state();
    return state == StoreState.OPEN || state == StoreState.FOLLOWING;
  }

  /** Throws as {@link #requireWritable} does if the store is not live, see {@link #isLive}. */
  public void requireLive() {
    if (!isLive()) {
      requireWritable();
    }
  }

  /** Allows only reads, since the writes come from a leader. */
  public synchronized void follow() {
    if (isLive()) {
      standing =
          new Standing(
              StoreState.FOLLOWING, "It follows another node, which takes the writes.", false);
    }
  }

  /** Allows writes again. Returns false if the store did not follow a leader. */
  public synchronized boolean lead() {
    if (standing.state() != StoreState.FOLLOWING) {
      return false;
    }
    standing = new Standing(StoreState.OPEN, "", false);
    return true;
  }

  /** Whether writes are refused until the store is opened again, and will be taken then. */
  public boolean needsReopening() {
    Standing now = standing;
    return now.state() == StoreState.READ_ONLY && now.passing();
  }

  public void requireNotClosed() {
    Standing now = standing;
    if (now.state() == StoreState.CLOSED) {
      throw closed(now);
    }
  }

  private static StoreException closed(Standing now) {
    return now.passing() ? StoreErrors.unavailable(now.reason()) : StoreErrors.shuttingDown();
  }

  public void requireWritable() {
    Standing now = standing;
    switch (now.state()) {
      case OPEN -> {}
      case CLOSED -> throw closed(now);
      case FOLLOWING -> throw StoreErrors.unavailable("The store takes no writes. " + now.reason());
      default -> throw StoreErrors.unavailable("The store is read-only. " + now.reason());
    }
  }

  /** Allows only reads until an operator has decided what to do. */
  public void becomeReadOnly(String reason) {
    becomeReadOnly(reason, false);
  }

  /**
   * Allows only reads until the store is opened again. Returns false if it was read-only or closed.
   */
  public boolean failed(String reason) {
    return becomeReadOnly(reason, true);
  }

  private synchronized boolean becomeReadOnly(String reason, boolean passing) {
    if (!isLive()) {
      return false;
    }
    standing = new Standing(StoreState.READ_ONLY, reason, passing);
    return true;
  }

  /**
   * Allows only reads for as long as this store is open, even if it was to be reopened. Returns
   * false if that was so already, or the store is closed.
   */
  public synchronized boolean stayReadOnly(String reason) {
    if (!isLive() && !needsReopening()) {
      return false;
    }
    standing = new Standing(StoreState.READ_ONLY, reason, false);
    return true;
  }

  /** Replaces the reason of a store that waits to be reopened. Returns whether it has changed. */
  public synchronized boolean explainWaiting(String reason) {
    if (!needsReopening() || standing.reason().equals(reason)) {
      return false;
    }
    standing = new Standing(StoreState.READ_ONLY, reason, true);
    return true;
  }

  public synchronized void close() {
    standing = new Standing(StoreState.CLOSED, "The store is closed.", false);
  }

  /** Refuses all calls, since another store will replace this one. */
  public synchronized void closeToBeReplaced(String reason) {
    if (standing.state() != StoreState.CLOSED) {
      standing = new Standing(StoreState.CLOSED, reason, true);
    }
  }
}
