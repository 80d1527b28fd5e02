package io.varve.cluster.model;

/** The phase of a node's graceful shutdown. The names are part of the handshake between nodes. */
public enum ShutdownPhase {
  /** The node has not been told to stop. */
  RUNNING,
  /** The node was told to stop, but keeps running until it has asked the other nodes again. */
  WAITING,
  /** The node is asking the other nodes whether it may stop, or is already stopping. */
  STOPPING
}
