package io.varve.cluster;

import io.varve.clock.StoreClock;
import io.varve.cluster.consistency.ConsistencyChecker;
import io.varve.cluster.consistency.ReadBarrier;
import io.varve.cluster.migration.FormatGate;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.RaftLogEraser;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.cluster.status.ClusterMonitor;
import io.varve.cluster.status.FailoverCheck;

/** The components of a started node. Each is thread-safe. */
record NodeParts(
    ClusterSettings settings,
    ReplicatedStore store,
    StoreClock clock,
    LocalRaftServer node,
    PeerClient peerClient,
    PeerRegistry peers,
    ClusterMonitor monitor,
    FailoverCheck failover,
    ReadBarrier reads,
    ConsistencyChecker consistency,
    RaftLogEraser eraser,
    FormatGate gate) {}
