package io.varve.dashboard;

import static io.varve.dashboard.Panel.lines;

/** Panels about the nodes that hold the same store. A store that is alone has no data for them. */
final class ClusterPanels {
  private static final String COUNT = "short";
  private static final String YELLOW = "yellow";
  private static final String RED = "red";

  private ClusterPanels() {}

  static Panel[] cluster() {
    return new Panel[] {
      lines("Leader", COUNT)
          .shows("1 on the leader of the cluster, which accepts the writes; 0 on followers.")
          .query("{{instance}}", "max by (instance) (varve_cluster_leading{$here})")
          .whenBad("All at 0: see VarveNoLeader. Several at 1: see VarveSeveralLeaders."),
      lines("Members", COUNT)
          .shows("Members of the cluster, those that the leader can reach, and the majority.")
          .query("members", "max(varve_cluster_members{$here})")
          .query("reachable", "max(varve_cluster_reachable{$here})")
          .query("majority", "floor(0.5 * max(varve_cluster_members{$here})) + 1")
          .whenBad("If only a bare majority is reachable, see VarveNoMargin."),
      lines("Leader known", COUNT)
          .shows("Whether each node knows a leader: 1 if it does.")
          .query("{{instance}}", "max by (instance) (varve_cluster_has_leader{$here})")
          .whenBad("A single node at 0 is cut off from the others: look at its network."),
      lines("Stalled nodes", COUNT)
          .shows("Nodes that could not commit as the leader, and have not caught up since: 1.")
          .query("{{instance}}", "max by (instance) (varve_cluster_stalled{$here})")
          .whenBad("Its disk hangs, or its network drops large packets: see VarveNoMargin."),
      lines("Replication lag", "s")
          .shows("Age of the newest state on each node; 0 on the leader. Capped at a minute.")
          .query(
              "{{instance}}", "clamp_max(max by (instance) (varve_cluster_lag_seconds{$here}), 60)")
          .from(1, YELLOW)
          .from(10, RED)
          .whenBad("Above 10 s the node is not ready: see VarveNoMargin."),
      lines("Missing entries", COUNT)
          .shows("Raft log entries that the slowest member has yet to acknowledge.")
          .query("missing", "max(varve_cluster_missing{$here})")
          .whenBad("If it rises, a node is down, or its disk or network is slower than the load."),
      lines("Repairs", COUNT)
          .shows("Repairs of each node, and whether the last comparison found no majority.")
          .query("{{instance}} repairing", "max by (instance) (varve_cluster_repairing{$here})")
          .query("no majority", "max(varve_cluster_comparison_undecided{$here})")
          .whenBad("Above 0: see VarveNodeRepair and VarveNodesDisagree."),
      lines("Term", COUNT)
          .shows("The Raft term, which rises with each election.")
          .query("{{instance}}", "max by (instance) (varve_cluster_term{$here})")
          .whenBad("Steps without a restart: nodes lose their leader; see VarveNoLeader."),
    };
  }
}
