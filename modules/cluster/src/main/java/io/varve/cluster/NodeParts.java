package io.varve.cluster;

import io.varve.clock.StoreClock;
import io.varve.cluster.consistency.ReadBarrier;
import io.varve.cluster.consistency.RepairTransfer;
import io.varve.cluster.consistency.StoreComparer;
import io.varve.cluster.migration.FormatGate;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftFiles;
import io.varve.cluster.replica.RaftLogEraser;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.cluster.status.ClusterMonitor;
import io.varve.cluster.status.FailoverCheck;

/** The components of a started node. Each is thread-safe. */
record NodeParts(
    ClusterSettings settings,
    ReplicatedStore store,
    StoreClock clock,
    RaftFiles files,
    LocalRaftServer node,
    PeerClient peerClient,
    PeerRegistry peers,
    ClusterMonitor monitor,
    FailoverCheck failover,
    ReadBarrier reads,
    StoreComparer comparer,
    RepairTransfer transfer,
    RaftLogEraser eraser,
    FormatGate gate) {}
