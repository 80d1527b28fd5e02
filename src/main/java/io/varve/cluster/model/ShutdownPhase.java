package io.varve.cluster.model;

/** How far a node is on its way to a stop. The names are part of the handshake between nodes. */
public enum ShutdownPhase {
  /** It was not told to stop. */
  RUNNING,
  /** It was told to stop, and stays until it has asked the others again. */
  WAITING,
  /** It asks the others whether it may stop, or stops. */
  STOPPING
}
