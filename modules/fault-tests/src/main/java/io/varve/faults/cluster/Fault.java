package io.varve.faults.cluster;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/**
 * A fault of a cluster. {@link Nemesis} injects it; {@code modules/fault-tests/README.md} describes
 * it.
 */
public enum Fault {
  NONE(Layer.PROCESS, Serving.ALL),
  KILL_LEADER(Layer.PROCESS, Serving.OTHERS),
  KILL_FOLLOWER(Layer.PROCESS, Serving.OTHERS),
  KILL_ALL(Layer.PROCESS, Serving.NONE),
  STOP_LEADER(Layer.PROCESS, Serving.OTHERS),
  PAUSE_LEADER(Layer.PROCESS, Serving.OTHERS),
  PAUSE_FOLLOWER(Layer.PROCESS, Serving.OTHERS),
  FAIL_LEADER_WRITES(Layer.PROCESS, Serving.OTHERS),
  FAIL_FOLLOWER_WRITES(Layer.PROCESS, Serving.OTHERS),
  REPLACE_LEADER(Layer.PROCESS, Serving.OTHERS),
  REPLACE_FOLLOWER(Layer.PROCESS, Serving.OTHERS),
  TRANSFERS(Layer.PROCESS, Serving.ALL),
  CUT_LEADER(Layer.NETWORK, Serving.OTHERS),
  CUT_FOLLOWER(Layer.NETWORK, Serving.OTHERS),
  CUT_ALL(Layer.NETWORK, Serving.NONE),
  DEAF_LEADER(Layer.NETWORK, Serving.OTHERS),
  DEAF_FOLLOWER(Layer.NETWORK, Serving.OTHERS),
  MUTE_LEADER(Layer.NETWORK, Serving.OTHERS),
  BRIDGE(Layer.NETWORK, Serving.OTHERS),
  HTTP_CUT(Layer.NETWORK, Serving.VICTIM),
  LOSS(Layer.NETWORK, Serving.NONE),
  MTU_LEADER(Layer.NETWORK, Serving.OTHERS),
  MTU_FOLLOWER(Layer.NETWORK, Serving.OTHERS),
  MOVE_LEADER(Layer.NETWORK, Serving.OTHERS),
  MOVE_FOLLOWER(Layer.NETWORK, Serving.OTHERS),
  FLAP(Layer.NETWORK, Serving.NONE),
  QUIET_CUT(Layer.NETWORK, Serving.OTHERS),
  QUIET_PAUSE_CUT(Layer.NETWORK, Serving.OTHERS),
  STALL_LEADER_DISK(Layer.DISK, Serving.OTHERS),
  STALL_FOLLOWER_DISK(Layer.DISK, Serving.OTHERS),
  FREEZE_LEADER_DISK(Layer.DISK, Serving.OTHERS),
  SLOW_LEADER_DISK(Layer.DISK, Serving.NONE),
  FILL_LEADER_DISK(Layer.DISK, Serving.OTHERS),
  KILL(Layer.STANDALONE, Serving.NONE),
  PAUSE(Layer.STANDALONE, Serving.NONE),
  FLUSH(Layer.STORE, Serving.ALL),
  PRUNE(Layer.STORE, Serving.ALL),
  RESTORE(Layer.STORE, Serving.ALL);

  private enum Layer {
    PROCESS,
    NETWORK,
    DISK,
    /** The process of a standalone server. */
    STANDALONE,
    /** An operation of an administrator, which the recorder of histories performs and notes. */
    STORE
  }

  /** The nodes that must accept writes while the fault lasts. */
  private enum Serving {
    ALL,
    OTHERS,
    VICTIM,
    NONE
  }

  private final Layer layer;
  private final Serving serving;

  Fault(Layer layer, Serving serving) {
    this.layer = layer;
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

  /** Returns whether the fault happens while clients only read. */
  public boolean isQuiet() {
    return this == QUIET_CUT || this == QUIET_PAUSE_CUT;
  }

  boolean needsDisk() {
    return layer == Layer.DISK;
  }

  boolean hitsFollower() {
    return this == BRIDGE || name().contains("FOLLOWER");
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
