package io.varve.etcd.model;

import org.jspecify.annotations.Nullable;

/** An open connection of a client. Thread-safe. */
public interface Connection {
  /** Returns the address of the client, without its port. */
  String address();

  /**
   * Returns the caller of the connection's latest call, or null if that call had no valid
   * credentials.
   */
  @Nullable String callerId();

  /** Returns the {@link System#nanoTime} at which the connection was opened or lost its caller. */
  long sinceNanos();

  /** Closes the connection without waiting. */
  void close();
}
