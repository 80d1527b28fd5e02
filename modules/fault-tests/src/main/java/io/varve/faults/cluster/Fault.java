package io.varve.faults.cluster;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/**
 * A fault of a cluster. {@link Nemesis} injects it; {@code modules/fault-tests/README.md} describes
 * it.
 */
public enum Fault {
  NONE(Layer.PROCESS, Victim.LEADER, Serving.ALL),
  KILL_LEADER(Layer.PROCESS, Victim.LEADER, Serving.OTHERS),
  KILL_FOLLOWER(Layer.PROCESS, Victim.FOLLOWER, Serving.OTHERS),
  KILL_ALL(Layer.PROCESS, Victim.LEADER, Serving.NONE),
  STOP_LEADER(Layer.PROCESS, Victim.LEADER, Serving.OTHERS),
  PAUSE_LEADER(Layer.PROCESS, Victim.LEADER, Serving.OTHERS),
  PAUSE_FOLLOWER(Layer.PROCESS, Victim.FOLLOWER, Serving.OTHERS),
  FAIL_LEADER_WRITES(Layer.PROCESS, Victim.LEADER, Serving.OTHERS),
  FAIL_FOLLOWER_WRITES(Layer.PROCESS, Victim.FOLLOWER, Serving.OTHERS),
  REPLACE_LEADER(Layer.PROCESS, Victim.LEADER, Serving.OTHERS),
  REPLACE_FOLLOWER(Layer.PROCESS, Victim.FOLLOWER, Serving.OTHERS),
  TRANSFERS(Layer.PROCESS, Victim.LEADER, Serving.ALL),
  CUT_LEADER(Layer.NETWORK, Victim.LEADER, Serving.OTHERS),
  CUT_FOLLOWER(Layer.NETWORK, Victim.FOLLOWER, Serving.OTHERS),
  CUT_ALL(Layer.NETWORK, Victim.LEADER, Serving.NONE),
  DEAF_LEADER(Layer.NETWORK, Victim.LEADER, Serving.OTHERS),
  DEAF_FOLLOWER(Layer.NETWORK, Victim.FOLLOWER, Serving.OTHERS),
  MUTE_LEADER(Layer.NETWORK, Victim.LEADER, Serving.OTHERS),
  BRIDGE(Layer.NETWORK, Victim.FOLLOWER, Serving.OTHERS),
  HTTP_CUT(Layer.NETWORK, Victim.LEADER, Serving.VICTIM),
  LOSS(Layer.NETWORK, Victim.LEADER, Serving.NONE),
  MTU_LEADER(Layer.NETWORK, Victim.LEADER, Serving.OTHERS),
  MTU_FOLLOWER(Layer.NETWORK, Victim.FOLLOWER, Serving.OTHERS),
  MOVE_LEADER(Layer.NETWORK, Victim.LEADER, Serving.OTHERS),
  MOVE_FOLLOWER(Layer.NETWORK, Victim.FOLLOWER, Serving.OTHERS),
  FLAP(Layer.NETWORK, Victim.LEADER, Serving.NONE),
  QUIET_CUT(Layer.NETWORK, Victim.LEADER, Serving.OTHERS),
  QUIET_PAUSE_CUT(Layer.NETWORK, Victim.LEADER, Serving.OTHERS),
  STALL_LEADER_DISK(Layer.DISK, Victim.LEADER, Serving.OTHERS),
  STALL_FOLLOWER_DISK(Layer.DISK, Victim.FOLLOWER, Serving.OTHERS),
  FREEZE_LEADER_DISK(Layer.DISK, Victim.LEADER, Serving.OTHERS),
  SLOW_LEADER_DISK(Layer.DISK, Victim.LEADER, Serving.NONE),
  FILL_LEADER_DISK(Layer.DISK, Victim.LEADER, Serving.OTHERS),
  KILL(Layer.STANDALONE, Victim.LEADER, Serving.NONE),
  PAUSE(Layer.STANDALONE, Victim.LEADER, Serving.NONE),
  FLUSH(Layer.STORE, Victim.LEADER, Serving.ALL),
  PRUNE(Layer.STORE, Victim.LEADER, Serving.ALL),
  RESTORE(Layer.STORE, Victim.LEADER, Serving.ALL);

  private enum Layer {
    PROCESS,
    NETWORK,
    DISK,
    /** The process of a standalone server. */
    STANDALONE,
    /** An operation of an administrator, which the recorder of histories performs and notes. */
    STORE
  }

  private enum Victim {
    LEADER,
    FOLLOWER
  }

  /** The nodes that must accept writes while the fault lasts. */
  private enum Serving {
    ALL,
    OTHERS,
    VICTIM,
    NONE
  }

  private final Layer layer;
  private final Victim victim;
  private final Serving serving;

  Fault(Layer layer, Victim victim, Serving serving) {
    this.layer = layer;
    this.victim = victim;
    this.serving = serving;
  }

  /** Returns the faults of a cluster's processes, network and disks. */
  public static List<Fault> ofCluster() {
    return List.copyOf(EnumSet.range(NONE, FILL_LEADER_DISK));
  }

  /** Returns the faults of a cluster that this process can inject. Most need a sandbox. */
  public static List<Fault> available() {
    return ofCluster().stream()
        .filter(fault -> fault.layer == Layer.PROCESS || Sandbox.isInside())
        .toList();
  }

  /** Returns the name on the command line and in reports. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns whether the fault happens in a {@link QuietPhase}. */
  public boolean isQuiet() {
    return this == QUIET_CUT || this == QUIET_PAUSE_CUT;
  }

  boolean needsDisk() {
    return layer == Layer.DISK;
  }

  boolean hitsLeader() {
    return victim == Victim.LEADER;
  }

  /** Returns the nodes that must accept writes while this fault of a node lasts. */
  List<Node> soundNodes(Cluster cluster, Node hit) {
    return switch (serving) {
      case ALL -> cluster.nodes();
      case OTHERS -> cluster.allBut(hit);
      case VICTIM -> List.of(hit);
      case NONE -> List.of();
    };
  }
}
