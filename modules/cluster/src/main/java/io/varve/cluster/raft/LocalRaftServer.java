package io.varve.cluster.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.corrections.CorrectedRaftServer;
import io.varve.cluster.corrections.LeaderRequestCheck;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.HttpAddress;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.RaftView.Health;
import io.varve.cluster.model.StartRefusedException;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.peer.PeerStream;
import io.varve.cluster.proto.HandshakeResponse;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.util.MutableHandlerRegistry;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/** The Ratis server of this node, with at most one Raft group. Thread-safe. */
public final class LocalRaftServer implements AutoCloseable {
  /** How long a leadership transfer may take. No node accepts writes meanwhile. */
  private static final long TRANSFER_TIMEOUT_MS = 3_000;

  private static final long KEEP_ALIVE_SECONDS = 30;

  private final ClusterSettings settings;
  private final RaftGroupId groupId;
  private final Supplier<StateMachine> stateMachines;
  private final LeaderRequestCheck leaderCheck;
  private final MemberAddresses addresses;
  private final MutableHandlerRegistry services = new MutableHandlerRegistry();
  private final RaftPeerId id;
  private final String incarnation;
  private final String process = UUID.randomUUID().toString();
  private final ClientId clientId = ClientId.randomId();
  private final TlsHandshakes handshakes = new TlsHandshakes();
  private final AtomicLong calls = new AtomicLong();
  private volatile CorrectedRaftServer server;
  private volatile boolean areElectionsPaused;
  private volatile boolean hasFailed;
  private volatile Predicate<RaftPeerId> isRefused = _ -> false;

  @GuardedBy("this")
  private boolean isClosed;

  /** The moved members as the running server knows them. Ratis cannot change an address. */
  private volatile Map<RaftPeerId, String> movedAtStart = Map.of();

  /**
   * Starts the server of this node. {@code stateMachines} creates a new state machine for each
   * start of the server. Throws {@code STORAGE_IO}.
   */
  public LocalRaftServer(
      ClusterSettings settings,
      Supplier<StateMachine> stateMachines,
      LeaderRequestCheck leaderCheck) {
    this.settings = settings;
    this.groupId =
        RaftGroupId.valueOf(
            UUID.nameUUIDFromBytes(settings.clusterName().getBytes(StandardCharsets.UTF_8)));
    this.stateMachines = stateMachines;
    this.leaderCheck = leaderCheck;
    this.addresses = new MemberAddresses(settings.directory());
    RaftFiles files = new RaftFiles(settings.directory());
    this.incarnation = files.incarnation().orElseGet(files::createIncarnation);
    this.id = RaftPeerId.valueOf(Member.memberId(settings.nodeId(), incarnation));
    this.server = start();
  }

  /** The id by which Ratis knows this node. */
  public RaftPeerId id() {
    return id;
  }

  /** Serves these methods on the port of the cluster, also after a restart of the server. */
  public void serve(ServerServiceDefinition service) {
    services.addService(service);
  }

  /** Exchanges no more Raft requests with a node while {@code test} holds for it. */
  public void refuse(Predicate<RaftPeerId> test) {
    isRefused = test;
  }

  /** Returns the unique id of this process. */
  public String process() {
    return process;
  }

  /** Returns the part of this node's handshake that tells its identity and its members. */
  public HandshakeResponse.Builder describe() {
    List<String> ids = division() == null ? null : RaftSampler.ids(members());
    return Handshake.describe(settings, incarnation, process, ids);
  }

  /** Starts a server, with the Raft group in its directory if there is one. */
  private CorrectedRaftServer start() {
    movedAtStart = addresses.moved();
    List<RaftPeer> moved =
        movedAtStart.entrySet().stream()
            .map(
                each ->
                    RaftPeer.newBuilder().setId(each.getKey()).setAddress(each.getValue()).build())
            .toList();
    return call(
        "start the Raft server",
        () ->
            new CorrectedRaftServer(
                id,
                groupId,
                RaftOptions.of(settings),
                parameters(),
                _ -> stateMachines.get(),
                leaderCheck,
                peer -> isRefused.test(peer),
                moved));
  }

  private Parameters parameters() {
    Parameters parameters = new Parameters();
    GrpcTlsConfig tls = settings.tls() == null ? null : settings.tls().config();
    if (tls != null) {
      GrpcConfigKeys.TLS.setConf(parameters, tls);
    }
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (server, _) -> {
          server.fallbackHandlerRegistry(services);
          server.directExecutor().callExecutor(PeerMethod::executorFor);
          // Firewalls drop idle connections, and those for entries are idle without writes.
          server.keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
          return tls == null
              ? server
              : handshakes.applyTo(server.sslContext(new NonResumableSslContext(tls)));
        });
    return parameters;
  }

  private static <T> T call(String operation, CheckedSupplier<T, IOException> call) {
    try {
      return call.get();
    } catch (IOException | CompletionException e) {
      Throwable cause = e instanceof CompletionException ? e.getCause() : e;
      throw switch (cause) {
        case StartRefusedException refusal ->
            StoreErrors.unavailable(String.valueOf(refusal.getMessage()));
        case ReconfigurationTimeoutException _ ->
            refused(
                operation, "a node does not respond, or its copy of the store makes no progress");
        case RaftException refusal -> refused(operation, String.valueOf(refusal.getMessage()));
        case null, default -> StoreErrors.io(operation, String.valueOf(e.getMessage()), e);
      };
    }
  }

  /**
   * Whether Ratis has given up on this node: after a failure of its disk, or of the store, or
   * because the process was suspended for long.
   */
  public boolean isStopped() {
    if (server.ratis().getLifeCycleState().isClosingOrClosed()) {
      return true;
    }
    RaftServer.Division division = division();
    return division != null && !division.getInfo().isAlive();
  }

  /**
   * Notes that the server still runs, but cannot take part in the cluster until it is restarted.
   */
  public void markFailed() {
    hasFailed = true;
  }

  Health health() {
    RaftServer.Division division = division();
    if (division != null && division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING) {
      return Health.CLOSING;
    }
    if (hasFailed || isStopped() || server.needsRestart()) {
      return Health.FAILED;
    }
    return movedAtStart.equals(addresses.moved()) ? Health.RUNNING : Health.OUTDATED;
  }

  /** Stores the HTTP address of a joining node, and returns the node as the Raft log records it. */
  public RaftPeer peerOf(Member node, String memberId) {
    addresses.storeHttp(Map.of(memberId, node.httpAddress()));
    return node.toPeer(memberId);
  }

  public MemberAddresses addresses() {
    return addresses;
  }

  /** Returns a member of the Raft log, which may be this node, at its current address. */
  public Member locate(RaftPeer member) {
    return addresses
        .asJoined(member)
        .at(member.getId().equals(id) ? settings.self().address() : addresses.locate(member));
  }

  /**
   * Restarts the server after {@link #isStopped}. Entries are applied again from the position that
   * the store has persisted.
   *
   * @param whileStopped runs when the old server has ended, before the new server starts
   */
  public synchronized void restart(Runnable whileStopped) {
    if (isClosed) {
      return;
    }
    stop();
    whileStopped.run();
    hasFailed = false;
    server = start();
    if (areElectionsPaused) {
      pauseElections();
    }
  }

  /** Keeps this node from starting elections, also after a restart. The node still votes. */
  public void pauseElections() {
    areElectionsPaused = true;
    manage(LeaderElectionManagementRequest.newPause(clientId, id, groupId, nextCallId()));
  }

  /**
   * Lets this node start elections again. If the node was paused as a candidate, its server is
   * restarted, because that candidate would never start its election.
   */
  public void resumeElections() {
    if (!areElectionsPaused) {
      return;
    }
    areElectionsPaused = false;
    manage(LeaderElectionManagementRequest.newResume(clientId, id, groupId, nextCallId()));
    RaftServer.Division division = division();
    if (division != null && division.getInfo().isCandidate()) {
      division.close();
    }
  }

  private void manage(LeaderElectionManagementRequest request) {
    try {
      var _ = server.ratis().leaderElectionManagement(request);
    } catch (IOException | CompletionException _) {
      // The server has ended. The next one starts without a pause, or gets it in restart.
    }
  }

  /** Returns the Ratis division of this node; null if it is in no cluster. */
  public RaftServer.@Nullable Division division() {
    return server.division();
  }

  /** The members as this node knows them; empty if it has no cluster. */
  public Collection<RaftPeer> members() {
    RaftServer.Division division = division();
    return division == null ? List.of() : division.getRaftConf().getCurrentPeers();
  }

  /** Whether Ratis has made this node the leader. Its store may not take writes yet. */
  public boolean hasLeaderRole() {
    RaftServer.Division division = division();
    return division != null && division.getInfo().isLeader();
  }

  /** The leader that Ratis knows; null if there is none. */
  public @Nullable RaftPeerId leaderId() {
    RaftServer.Division division = division();
    return division == null ? null : division.getInfo().getLeaderId();
  }

  /** The current term; {@link PeerStream#NONE} if this node has no cluster. */
  public long term() {
    RaftServer.Division division = division();
    return division == null ? PeerStream.NONE : division.getInfo().getCurrentTerm();
  }

  /**
   * Starts an election at once if this node follows the leader of {@code term}. Returns that term,
   * or {@link PeerStream#NONE} if this node does not follow that leader.
   */
  public long campaign(long term) {
    RaftPeerId leader = leaderId();
    if (leader == null) {
      return PeerStream.NONE;
    }
    // The message of a transfer. It names the term, and a log that its followers are not behind.
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(leader, id))
            .setLeaderLastEntry(TermIndex.valueOf(term, 0).toProto())
            .build();
    boolean isStarted =
        call("start an election", () -> server.protocol().startLeaderElection(request))
            .getServerReply()
            .getSuccess();
    return isStarted ? term : PeerStream.NONE;
  }

  private RaftRpcRequestProto.Builder header(RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(groupId.toByteString()));
  }

  /**
   * Opens the connection of Ratis to a member, and returns at once. Ratis connects only for a
   * request, so this sends a pre-vote for an empty log, which changes nothing.
   */
  public void connect(RaftPeerId member) {
    var request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(id, member))
            .setPreVote(true)
            .build();
    PeerMethod.BLOCKING.execute(
        () -> {
          try {
            var _ = server.ratis().getServerRpc().requestVote(request);
          } catch (IOException | RuntimeException _) {
            // The probes report a member that is unreachable.
          }
        });
  }

  /**
   * Makes this leader tell its followers of a commit without the usual delay of a few milliseconds,
   * because a read waits for that entry. Returns at once.
   */
  public void announceCommit(long index) {
    server.announceCommit(index);
  }

  /** Replaces the connections of Ratis to a member, and resolves its name anew. Returns at once. */
  public void reconnect(RaftPeerId member) {
    RaftServerRpc connections = server.ratis().getServerRpc();
    Thread.ofVirtual()
        .name("varve-reconnect")
        .start(
            () -> {
              // Otherwise Ratis waits 3 s for each old connection, and uses it meanwhile.
              Thread.currentThread().interrupt();
              connections.handleException(
                  member,
                  new IOException("The node was unreachable, so its connections are replaced."),
                  true);
            });
  }

  /** Proposes an entry as the leader. Entries keep their order if one thread submits them. */
  public CompletableFuture<RaftClientReply> submit(Message message) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(id)
            .setGroupId(groupId)
            .setCallId(nextCallId())
            .setType(RaftClientRequest.writeRequestType())
            .setMessage(message)
            .build();
    try {
      // Not through the server: it hands requests to threads, which may change their order.
      return division() instanceof RaftClientAsynchronousProtocol asked
          ? asked.submitClientRequestAsync(request)
          : CompletableFuture.failedFuture(
              new IOException("This node is not a member of a cluster."));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Bootstraps a cluster with this node alone. This node takes leadership back from any other
   * member until {@link #resetPriorities} is called.
   */
  public void bootstrap() {
    RaftPeer self = peerOf(settings.self().joiningWith(settings.self().httpPort()), id.toString());
    addRaftGroup(RaftGroup.valueOf(groupId, RaftPeer.newBuilder(self).setPriority(1).build()));
  }

  /** Makes all members equal in elections; this node must lead. */
  public void resetPriorities() {
    setMembers(
        members().stream()
            .map(member -> RaftPeer.newBuilder(member).setPriority(0).build())
            .toList());
  }

  /** Removes the Raft group of this node, with its log. */
  public void removeRaftGroup() {
    var request =
        GroupManagementRequest.newRemove(clientId, id, nextCallId(), groupId, true, false);
    requireSuccess(
        "remove the Raft group of this node", () -> server.ratis().groupManagement(request));
  }

  /** Waits to be made a member of the cluster. */
  public void prepareToJoin(Map<String, HttpAddress> members) {
    addresses.storeHttp(members);
    if (division() == null) {
      addRaftGroup(RaftGroup.valueOf(groupId));
    }
  }

  private void addRaftGroup(RaftGroup members) {
    var request = GroupManagementRequest.newAdd(clientId, id, nextCallId(), members);
    requireSuccess(
        "create the Raft group on this node", () -> server.ratis().groupManagement(request));
  }

  /**
   * Changes the members; this node must lead. Returns once a majority of the new members have
   * agreed. Throws {@code STORE_UNAVAILABLE} if the change adds or removes more than one member,
   * fails, or has made no progress for a minute.
   */
  public void setMembers(List<RaftPeer> members) {
    requireSingleChange(members(), members);
    var changed =
        SetConfigurationRequest.Arguments.newBuilder().setServersInNewConf(members).build();
    var request = new SetConfigurationRequest(clientId, id, groupId, nextCallId(), changed);
    reconfigure("change the members", () -> server.setConfiguration(request));
  }

  /**
   * Ratis does not keep to joint consensus after an election: the new leader drops the old members
   * from a joint configuration that may not be committed. That is safe only if every majority of
   * the old members overlaps every majority of the new members (Ongaro's dissertation, 4.1).
   */
  private static void requireSingleChange(Collection<RaftPeer> from, Collection<RaftPeer> to) {
    long kept = to.stream().filter(from::contains).count();
    long changes = (from.size() - kept) + (to.size() - kept);
    if (changes > 1) {
      throw refused(
          "change the members", changes + " members would change at once, but only one may");
    }
  }

  /**
   * Transfers leadership to a member id, or steps down if {@code to} is null; this node must lead.
   */
  public void transferLeadership(@Nullable String to) {
    RaftPeerId next = to == null ? null : RaftPeerId.valueOf(to);
    var request =
        new TransferLeadershipRequest(
            clientId, id, groupId, nextCallId(), next, TRANSFER_TIMEOUT_MS);
    reconfigure(
        to == null ? "transfer leadership" : "transfer leadership to node " + Member.idOf(to),
        () -> server.ratis().transferLeadership(request));
  }

  private long nextCallId() {
    return calls.incrementAndGet();
  }

  /**
   * Requests a change of the members or of the leader. Every failure has an unknown outcome,
   * because Ratis also reports a failure when it merely stops waiting, in which case the change may
   * still take effect.
   */
  private static void reconfigure(
      String operation, CheckedSupplier<RaftClientReply, IOException> call) {
    try {
      requireSuccess(operation, call);
    } catch (StoreException e) {
      throw e.withUnknownOutcome();
    }
  }

  private static void requireSuccess(
      String operation, CheckedSupplier<RaftClientReply, IOException> call) {
    RaftClientReply reply = call(operation, call);
    if (!reply.isSuccess()) {
      Exception why = reply.getException();
      throw refused(
          operation, why == null ? "Ratis gave no reason" : String.valueOf(why.getMessage()));
    }
  }

  private static StoreException refused(String operation, String reason) {
    return StoreErrors.unavailable(
        "Cannot %s: %s. Check the state of the nodes with GET /v1/cluster, and try again."
            .formatted(operation, reason));
  }

  /**
   * Stops the server, and leaves a readable log even if the disk was full. Throws {@code
   * STORAGE_IO}.
   */
  @Override
  public synchronized void close() {
    isClosed = true;
    stop();
  }

  private void stop() {
    call(
        "stop the Raft server",
        () -> {
          server.close();
          return true;
        });
  }
}
