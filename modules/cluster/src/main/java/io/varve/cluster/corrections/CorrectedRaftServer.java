package io.varve.cluster.corrections;

import io.varve.cluster.model.StartRefusedException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * A running Ratis server with the corrections of this package, and at most one Raft group. The
 * server cannot be started again after it is closed. Thread-safe.
 */
public final class CorrectedRaftServer implements Closeable {
  private final RaftGroupId groupId;
  private final SerialRequestHandler handler;
  private final LogAppenders appenders;
  private final RaftServer ratis;

  /**
   * Starts a server, with the Raft group in its directory if there is one.
   *
   * @param options the configuration of Ratis, to which the corrections are added
   * @param parameters the certificates, and a customizer of the gRPC server if there is one
   * @param isRefused whether a node gets no entries, and its requests no response
   * @param moved the members that are no longer at the address in the Raft log
   * @throws StartRefusedException if the class path has another Ratis, or the state machine refuses
   *     the data on disk
   */
  public CorrectedRaftServer(
      RaftPeerId id,
      RaftGroupId groupId,
      RaftProperties options,
      Parameters parameters,
      StateMachine.Registry stateMachines,
      LeaderRequestCheck leaderCheck,
      Predicate<RaftPeerId> isRefused,
      Collection<RaftPeer> moved)
      throws IOException {
    RatisVersionCheck.verify(RaftServer.class.getClassLoader());
    CompletableFuture<RaftServer> built = new CompletableFuture<>();
    this.groupId = groupId;
    this.handler =
        new SerialRequestHandler(
            built,
            duration(RaftServerConfigKeys.Rpc.requestTimeout(options)),
            leaderCheck,
            isRefused);
    this.appenders =
        new LogAppenders(
            handler::requireElected,
            duration(RaftServerConfigKeys.stagingTimeout(options)),
            isRefused);
    RaftConfigKeys.Rpc.setType(options, new CorrectedTransport());
    // With this option, Ratis acknowledges entries that it has dropped.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(options, false);
    parameters.put(CorrectedTransport.APPENDERS_PARAMETER, appenders, LogAppenders.class);
    replaceService(parameters, new RaftProtocolService(id, handler));
    this.ratis =
        RaftServer.newBuilder()
            .setServerId(id)
            .setProperties(options)
            .setParameters(parameters)
            .setStateMachineRegistry(stateMachines)
            .build();
    built.complete(ratis);
    ratis.getServerRpc().addRaftPeers(moved); // Ratis keeps the first address that it sees
    start(ratis);
  }

  private static Duration duration(TimeDuration time) {
    return Duration.ofNanos(time.toLong(TimeUnit.NANOSECONDS));
  }

  private static void replaceService(Parameters parameters, RaftProtocolService service) {
    GrpcServices.Customizer given = GrpcConfigKeys.Server.servicesCustomizer(parameters);
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (server, types) ->
            (given == null ? server : given.customize(server, types)).addService(service));
  }

  private static void start(RaftServer ratis) throws IOException {
    try {
      ratis.start();
      for (RaftGroupId each : ratis.getGroupIds()) {
        JointConsensusWorkaround.complete(ratis.getDivision(each));
      }
    } catch (IOException | RuntimeException e) {
      ratis.close(); // it has locked its directory
      throw e;
    }
  }

  /** Returns the server of Ratis. Raft requests go to {@link #protocol} instead. */
  public RaftServer ratis() {
    return ratis;
  }

  /**
   * Returns the receiver of Raft requests, which handles them in sequence with the requests of
   * other nodes.
   */
  public RaftServerProtocol protocol() {
    return handler;
  }

  /** Returns the Ratis division of this node; null if the node is in no cluster. */
  public RaftServer.@Nullable Division division() {
    try {
      for (RaftGroupId each : ratis.getGroupIds()) {
        if (each.equals(groupId)) {
          return ratis.getDivision(groupId);
        }
      }
      return null;
    } catch (IOException _) {
      return null; // it is being closed
    }
  }

  /** Makes this leader tell its followers of a commit without delay. Returns at once. */
  public void announceCommit(long index) {
    appenders.announce(index);
  }

  /**
   * Changes the members, and waits while the change makes progress; this node must lead.
   *
   * @throws org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException if a new node does
   *     not catch up, or the change is not committed. In the second case the change may still take
   *     effect
   */
  public RaftClientReply setConfiguration(SetConfigurationRequest request) throws IOException {
    return appenders.awaitMemberChange(ratis.setConfigurationAsync(request));
  }

  /** Whether this server runs, but cannot take part in its cluster until the server is replaced. */
  public boolean needsRestart() {
    RaftServer.Division division = division();
    return division != null && handler.needsRestart(division);
  }

  /**
   * Stops the server, and leaves a readable log even if the disk was full. May be called more than
   * once.
   */
  @Override
  public void close() throws IOException {
    RaftServer.Division ended = division();
    handler.shutdown();
    ratis.close();
    handler.awaitTermination();
    if (ended != null) {
      long flushedIndex = ended.getRaftLog().getFlushIndex();
      for (LogSegmentPath each : LogSegmentPath.getLogSegmentPaths(ended.getRaftStorage())) {
        TornWriteRepair.repair(each, flushedIndex);
      }
    }
  }
}
