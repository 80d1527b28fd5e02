package io.varve.bench.faults;

/** What happens to the nodes of a group. */
enum Fault {
  KILL_LEADER("kill -9 of the leader"),
  KILL_FOLLOWER("kill -9 of a follower"),
  KILL_ALL("kill -9 of all at once"),
  SUSPEND_LEADER("leader stands still"),
  SUSPEND_FOLLOWER("follower stands still"),
  CUT_LEADER("leader cut off"),
  CUT_FOLLOWER("follower cut off"),
  MUTE_LEADER("leader hears, and is not heard"),
  FILL_DISK_OF_LEADER("leader cannot write to its disk"),
  FILL_DISK_OF_FOLLOWER("follower cannot write to its disk"),
  STOP_LEADER("leader is stopped, as for an upgrade");

  private final String label;

  Fault(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }

  boolean isAboutLeader() {
    return this == KILL_LEADER
        || this == SUSPEND_LEADER
        || this == CUT_LEADER
        || this == MUTE_LEADER
        || this == FILL_DISK_OF_LEADER
        || this == STOP_LEADER;
  }

  /** Whether most nodes go on, so that writes must come back before it is mended. */
  boolean leavesMajority() {
    return this != KILL_ALL;
  }
}
