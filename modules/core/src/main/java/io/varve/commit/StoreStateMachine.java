package io.varve.commit;

import io.varve.model.PathRedactor;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;

/** The state of a store, which decides whether reads and writes are allowed. Thread-safe. */
public final class StoreStateMachine {
  private volatile Status status = new Status(StoreState.OPEN, "", false);

  /**
   * A state of the store.
   *
   * @param reason why the store is not open; empty while it is
   * @param isTransient whether the store will be opened again or replaced
   */
  private record Status(StoreState state, String reason, boolean isTransient) {}

  public StoreState state() {
    return status.state();
  }

  /** Why the store is not open, as a message for clients; empty while the store is open. */
  public String reason() {
    return PathRedactor.removeFrom(status.reason());
  }

  public boolean isOpen() {
    return status.state() == StoreState.OPEN;
  }

  /**
   * Whether the store still changes, either by its own commits or by the commits of the leader that
   * it follows.
   */
  public boolean isLive() {
    StoreState state = status.state();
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
      status =
          new Status(
              StoreState.FOLLOWING, "This node is a follower; send writes to the leader.", false);
    }
  }

  /** Allows writes again. Returns false if the store did not follow a leader. */
  public synchronized boolean lead() {
    if (status.state() != StoreState.FOLLOWING) {
      return false;
    }
    status = new Status(StoreState.OPEN, "", false);
    return true;
  }

  /**
   * Whether writes are refused at present, but will be accepted once the store has been reopened.
   */
  public boolean needsReopening() {
    Status now = status;
    return now.state() == StoreState.READ_ONLY && now.isTransient();
  }

  public void requireNotClosed() {
    Status now = status;
    if (now.state() == StoreState.CLOSED) {
      throw closed(now);
    }
  }

  private static StoreException closed(Status now) {
    return now.isTransient() ? StoreErrors.unavailable(now.reason()) : StoreErrors.shuttingDown();
  }

  public void requireWritable() {
    Status now = status;
    switch (now.state()) {
      case OPEN -> {}
      case CLOSED -> throw closed(now);
      case FOLLOWING ->
          throw StoreErrors.unavailable("The store does not accept writes. " + now.reason());
      default -> throw StoreErrors.unavailable("The store is read-only. " + now.reason());
    }
  }

  /** Allows only reads until an operator has decided what to do. */
  public void becomeReadOnly(String reason) {
    becomeReadOnly(reason, false);
  }

  /**
   * Allows only reads until the store is opened again. Returns false if the store was already
   * read-only or closed.
   */
  public boolean failed(String reason) {
    return becomeReadOnly(reason, true);
  }

  private synchronized boolean becomeReadOnly(String reason, boolean isTransient) {
    if (!isLive()) {
      return false;
    }
    status = new Status(StoreState.READ_ONLY, reason, isTransient);
    return true;
  }

  /**
   * Allows only reads for as long as this store is open, even if a reopening was planned. Returns
   * false if the store was already permanently read-only, or is closed.
   */
  public synchronized boolean stayReadOnly(String reason) {
    if (!isLive() && !needsReopening()) {
      return false;
    }
    status = new Status(StoreState.READ_ONLY, reason, false);
    return true;
  }

  /**
   * Replaces the reason of a store that waits to be reopened. Returns whether the reason has
   * changed.
   */
  public synchronized boolean updateReopenReason(String reason) {
    if (!needsReopening() || status.reason().equals(reason)) {
      return false;
    }
    status = new Status(StoreState.READ_ONLY, reason, true);
    return true;
  }

  public synchronized void close() {
    status = new Status(StoreState.CLOSED, "The store is closed.", false);
  }

  /** Refuses all calls, since another store will replace this one. */
  public synchronized void closeToBeReplaced(String reason) {
    if (status.state() != StoreState.CLOSED) {
      status = new Status(StoreState.CLOSED, reason, true);
    }
  }
}
