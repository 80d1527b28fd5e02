package io.varve.cluster;

import io.varve.clock.StoreClock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The parts of a member that exist once its Raft server is started. Each is thread-safe. */
record ClusterParts(
    RaftNode node,
    Peers peers,
    ClusterBootstrap formation,
    ClusterMonitor watch,
    NodeChecks checks,
    ReadIndex reads,
    LeaderTransfer transfer) {
  /** Creates the parts around a Raft server, which answers each {@link PeerCall} from now on. */
  static ClusterParts of(
      ClusterSettings settings,
      RaftNode node,
      PeerClient others,
      ReplicatedStore store,
      MemberLifecycle lifecycle,
      StoreClock clock) {
    Peers peers = new Peers(node, others);
    store.connect(peers);
    ClusterMonitor watch = new ClusterMonitor(settings, node, peers, store, lifecycle);
    ReadIndex reads =
        new ReadIndex(node, peers, store.position(), settings.usesLeaderLease(), clock.system());
    node.serve(
        PeerStream.service(
            node.id(),
            Map.of(
                PeerCall.TERM, _ -> CompletableFuture.completedFuture(node.term()),
                PeerCall.READ_INDEX, _ -> reads.asLeader(),
                PeerCall.CAMPAIGN,
                    term ->
                        CompletableFuture.supplyAsync(
                            () -> node.campaign(term), CallExecutors.BLOCKING))));
    node.serve(
        others.service(
            () ->
                node.greeting().with(lifecycle.state(), lifecycle.stopPhase(), store.oldestRead()),
            node::awaitGroup,
            peers::noteCall));
    return new ClusterParts(
        node,
        peers,
        new ClusterBootstrap(settings, node, others, store),
        watch,
        new NodeChecks(settings, node, peers, others, clock),
        reads,
        new LeaderTransfer(settings, node, peers, watch));
  }
}
