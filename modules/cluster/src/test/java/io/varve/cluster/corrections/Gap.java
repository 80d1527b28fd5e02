package io.varve.cluster.corrections;

/** A place inside Ratis at which a test can hold a request. */
enum Gap {
  /** Ratis has the request, and has not taken its lock yet. */
  ARRIVED,
  /** Ratis has checked the entries and released its lock, and has not appended them. */
  CHECKED,
  /** Ratis has passed the entries to its log, and has not updated the commit index. */
  APPENDED,
  /** The entries are in the log, and are not synced. */
  SYNCING,
  /** Ratis has decided a vote under its lock, and has not stored the vote. */
  DECIDED,
  /** Ratis has installed a snapshot and released its lock, and has not adopted the members. */
  INSTALLED,
  /** The node is about to change its role, under the lock of Ratis. */
  CHANGING_ROLE,
  /** The node has accepted a new leader, under the lock of Ratis. */
  LEADER_ACCEPTED,
  /** The node has asked for votes, and has no reply. */
  REQUESTING_VOTES,
  /** The node has not read its log yet. */
  STARTING,
  /** The node has begun to close, and its log is still open. */
  CLOSING
}
