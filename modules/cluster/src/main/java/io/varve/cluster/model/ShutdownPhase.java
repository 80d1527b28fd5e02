package io.varve.cluster.model;

/** The phase of a node's graceful shutdown. The names are part of the handshake between nodes. */
public enum ShutdownPhase {
  /** It was not told to stop. */
  RUNNING,
  /** It was told to stop, and stays until it has asked the others again. */
  WAITING,
  /** It asks the others whether it may stop, or stops. */
  STOPPING
}
