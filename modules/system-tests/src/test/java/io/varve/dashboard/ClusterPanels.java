package io.varve.dashboard;

import static io.varve.dashboard.Panel.lines;

/** Panels about the nodes that hold the same store. A store that is alone has no data for them. */
final class ClusterPanels {
  private static final String COUNT = "short";
  private static final String YELLOW = "yellow";
  private static final String RED = "red";

  private ClusterPanels() {}

  static Panel[] group() {
    return new Panel[] {
      lines("Leader", COUNT)
          .shows("The node that leads its group and takes the writes; 1 on that node, 0 elsewhere.")
          .query("{{instance}}", "max by (instance) (varve_cluster_leading{$here})")
          .whenBad("All at 0: see VarveNoLeader. Several at 1: see VarveSeveralLeaders."),
      lines("Nodes of the group", COUNT)
          .shows("Nodes of the group, those that answer its leader, and how many writes need.")
          .query("nodes", "max(varve_cluster_members{$here})")
          .query("answering", "max(varve_cluster_answering{$here})")
          .query("majority", "floor(0.5 * max(varve_cluster_members{$here})) + 1")
          .whenBad("If no more answer than the majority, see VarveNoMargin."),
      lines("Leader known", COUNT)
          .shows("Whether each node knows a leader: 1 if it does.")
          .query("{{instance}}", "max by (instance) (varve_cluster_has_leader{$here})")
          .whenBad("A single node at 0 is cut off from the others: look at its network."),
      lines("Stalled nodes", COUNT)
          .shows("Nodes that could not commit as the leader, and have not caught up since: 1.")
          .query("{{instance}}", "max by (instance) (varve_cluster_stalled{$here})")
          .whenBad("Its disk hangs, or its network drops large packets: see VarveNodeStalled."),
      lines("Lag of nodes", "s")
          .shows("Age of the newest state on each node; 0 on the leader. Cut off at a minute.")
          .query(
              "{{instance}}", "clamp_max(max by (instance) (varve_cluster_lag_seconds{$here}), 60)")
          .from(1, YELLOW)
          .from(10, RED)
          .whenBad("Above `varve.cluster.max-lag` the node is not ready: see VarveNodeBehind."),
      lines("Missing entries", COUNT)
          .shows("Log entries that the slowest node has yet to confirm, as the leader knows it.")
          .query("missing", "max(varve_cluster_missing{$here})")
          .whenBad("If it rises, a node is down, or its disk or network is slower than the load."),
      lines("Repairs", COUNT)
          .shows("Repairs of each node, and whether the last comparison found no majority.")
          .query("{{instance}} repairing", "max by (instance) (varve_cluster_repairing{$here})")
          .query("no majority", "max(varve_cluster_comparison_undecided{$here})")
          .whenBad("Above 0: see VarveNodeRepair and VarveNodesDisagree."),
      lines("Term", COUNT)
          .shows("The number of elections so far.")
          .query("{{instance}}", "max by (instance) (varve_cluster_term{$here})")
          .whenBad("Steps without a restart: nodes lose their leader; see VarveLeaderChanges."),
    };
  }
}
