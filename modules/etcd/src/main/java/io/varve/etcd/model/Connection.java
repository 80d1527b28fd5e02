package io.varve.etcd.model;

import org.jspecify.annotations.Nullable;

/** An open connection of a client. Thread-safe. */
public interface Connection {
  /** Returns the address of the client, without its port. */
  String address();

  /** Returns the caller of its latest call, or null if that call had no valid credentials. */
  @Nullable String callerId();

  /** Returns when it was opened or has lost its caller, by {@link System#nanoTime}. */
  long sinceNanos();

  /** Closes it, without waiting. */
  void close();
}
