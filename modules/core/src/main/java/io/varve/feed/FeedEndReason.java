package io.varve.feed;

/** The reason why a feed ends its watchers. They can resume at their positions. */
public enum FeedEndReason {
  /** The service stops. */
  SHUTTING_DOWN,
  /** The store is opened again after an error, or a checkpoint is restored. */
  STORE_REPLACED,
  /** This node of a cluster may miss commits; another node may have them. */
  NOT_READY
}
