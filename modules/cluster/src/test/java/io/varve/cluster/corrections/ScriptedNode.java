package io.varve.cluster.corrections;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * A corrected Raft server whose peers are played by the test. The node is {@code self}, and the
 * other members are {@code a}, {@code b} and {@code c}. It is in term 2, and its log has two
 * entries: the members, of term 1, and an entry of term 2. No timer fires unless a test says so.
 */
final class ScriptedNode implements AutoCloseable {
  /** The last entry of the log at the start of a test. */
  static final TermIndex LAST = TermIndex.valueOf(2, 1);

  /** The last entry that the snapshot of {@link #snapshot} covers. */
  static final TermIndex SNAPSHOT = TermIndex.valueOf(4, 4);

  private static final RaftPeerId SELF = RaftPeerId.valueOf("self");
  private static final RaftGroupId GROUP = RaftGroupId.randomId();
  private static final ClientId CLIENT = ClientId.randomId();

  final GapHooks hooks = new GapHooks();
  final ScriptedPeers peers = new ScriptedPeers(hooks);
  final CorrectedRaftServer server;
  final RaftServer.Division division;

  /** What the state machine offers to Ratis as its snapshot. */
  volatile @Nullable SnapshotInfo latestSnapshot;

  private final AtomicLong callIds = new AtomicLong();

  private ScriptedNode(Path directory, Consumer<RaftProperties> changes) throws IOException {
    RaftProperties options = options(directory);
    changes.accept(options);
    server =
        new CorrectedRaftServer(
            SELF,
            GROUP,
            options,
            new Parameters(),
            _ -> new Machine(),
            (_, _) -> {},
            _ -> false,
            List.of());
    addGroup();
    division = requireNonNull(server.division());
    hooks.watch(log());
  }

  private RaftClientReply addGroup() throws IOException {
    var group = RaftGroup.valueOf(GROUP, peersOf("self", "a", "b", "c"));
    return server.ratis().groupManagement(GroupManagementRequest.newAdd(CLIENT, SELF, 0, group));
  }

  /** Deletes the Raft group of this node, and starts an empty one. */
  RaftClientReply startAnew() throws IOException {
    var removal = GroupManagementRequest.newRemove(CLIENT, SELF, 0, GROUP, true, false);
    server.ratis().groupManagement(removal);
    return addGroup();
  }

  /** Starts a follower of {@code a}. Only the first entry is committed. */
  static ScriptedNode follower(Path directory, Consumer<RaftProperties> changes)
      throws IOException {
    ScriptedNode node = new ScriptedNode(directory, changes);
    var first = node.append("a", 2, null, 0, node.members(1, 0), entry(2, 1));
    assertThat(node.protocol().appendEntries(first).getMatchIndex()).isOne();
    return node;
  }

  /** Starts the leader of term 2, which has committed both entries. */
  static ScriptedNode leader(Path directory, Consumer<RaftProperties> changes) throws IOException {
    ScriptedNode node = new ScriptedNode(directory, changes);
    node.protocol().appendEntries(node.append("a", 1, null, 0, node.members(1, 0)));
    node.peers.grants = request -> request.getCandidateTerm() == 2;
    node.protocol().startLeaderElection(startElection("a", 1));
    eventually(() -> node.division.getInfo().isLeaderReady());
    return node;
  }

  private static RaftProperties options(Path directory) {
    RaftProperties options = new RaftProperties();
    GrpcConfigKeys.Server.setHost(options, "127.0.0.1");
    RaftServerConfigKeys.setStorageDir(options, List.of(directory.toFile()));
    RaftServerConfigKeys.Rpc.setTimeoutMin(options, time(Duration.ofHours(1)));
    RaftServerConfigKeys.Rpc.setTimeoutMax(options, time(Duration.ofHours(1)));
    RaftServerConfigKeys.Rpc.setRequestTimeout(options, time(Duration.ofHours(1)));
    RaftServerConfigKeys.setStagingTimeout(options, time(Duration.ofHours(1)));
    RaftServerConfigKeys.Log.setLogMetadataEnabled(options, false);
    RaftServerConfigKeys.Log.setPreallocatedSize(options, SizeInBytes.valueOf("4KB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(options, SizeInBytes.valueOf("64KB"));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(options, SizeInBytes.valueOf("32KB"));
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(options, TimeDuration.ZERO);
    return options;
  }

  static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }

  static void eventually(Callable<Boolean> condition) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .until(condition);
  }

  RaftServerProtocol protocol() {
    return server.protocol();
  }

  RaftLog log() {
    return division.getRaftLog();
  }

  static LogEntryProto entry(long term, long index) {
    var content = StateMachineLogEntryProto.newBuilder().setClientId(CLIENT.toByteString());
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(content.setCallId(-index))
        .build();
  }

  /** Returns an entry with the four members, and with {@code added}. */
  LogEntryProto members(long term, long index, String... added) {
    var members = RaftConfigurationProto.newBuilder();
    Stream.concat(peersOf("self", "a", "b", "c").stream(), peersOf(added).stream())
        .forEach(peer -> members.addPeers(peer.getRaftPeerProto()));
    return entry(term, index).toBuilder().setConfigurationEntry(members).build();
  }

  private List<RaftPeer> peersOf(String... ids) {
    return Stream.of(ids)
        .map(id -> RaftPeer.newBuilder().setId(id).setAddress(peers.address()).build())
        .toList();
  }

  static RaftRpcRequestProto.Builder from(String sender) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(sender))
        .setReplyId(SELF.toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
  }

  /** Returns an append, or a heartbeat if there are no entries. */
  AppendEntriesRequestProto append(
      String leader,
      long term,
      @Nullable TermIndex previous,
      long commitIndex,
      LogEntryProto... entries) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(from(leader).setCallId(callIds.incrementAndGet()))
            .setLeaderTerm(term)
            .setLeaderCommit(commitIndex)
            .addAllEntries(List.of(entries));
    return (previous == null ? request : request.setPreviousLog(previous.toProto())).build();
  }

  static RequestVoteRequestProto vote(String candidate, long term, TermIndex last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(from(candidate))
        .setCandidateTerm(term)
        .setCandidateLastEntry(last.toProto())
        .build();
  }

  static StartLeaderElectionRequestProto startElection(String leader, long term) {
    return StartLeaderElectionRequestProto.newBuilder()
        .setServerRequest(from(leader))
        .setLeaderLastEntry(TermIndex.valueOf(term, 0).toProto())
        .build();
  }

  /** Returns the only chunk of a snapshot. */
  static InstallSnapshotRequestProto snapshot(
      String leader, long term, TermIndex last, LogEntryProto members) {
    var file =
        FileChunkProto.newBuilder()
            .setFilename("sm/empty")
            .setFileDigest(ByteString.copyFrom(MD5FileUtil.newMD5().digest()))
            .setDone(true);
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(from(leader))
        .setLeaderTerm(term)
        .setLastRaftConfigurationLogEntryProto(members)
        .setSnapshotChunk(
            SnapshotChunkProto.newBuilder()
                .setRequestId(leader)
                .setTermIndex(last.toProto())
                .addFileChunks(file)
                .setDone(true))
        .build();
  }

  /** Gives this node an entry to commit as the leader. */
  CompletableFuture<RaftClientReply> propose() throws IOException {
    return ((RaftClientAsynchronousProtocol) division)
        .submitClientRequestAsync(
            RaftClientRequest.newBuilder()
                .setClientId(CLIENT)
                .setServerId(SELF)
                .setGroupId(GROUP)
                .setCallId(callIds.incrementAndGet())
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(Message.EMPTY)
                .build());
  }

  SetConfigurationRequest setMembers(String... ids) {
    return new SetConfigurationRequest(
        CLIENT, SELF, GROUP, callIds.incrementAndGet(), peersOf(ids));
  }

  /** Moves the last request of the leader into the past. */
  void silenceLeaderFor(Duration time) {
    Optional<?> timer = (Optional<?>) PrivateMembers.invokeMethod(role(), "getFollowerState");
    Timestamp then = Timestamp.currentTime().addTimeMs(-time.toMillis());
    PrivateMembers.setField(requireNonNull(timer).orElseThrow(), "lastRpcTime", then);
  }

  private Object role() {
    return requireNonNull(PrivateMembers.getField(division, "role"));
  }

  /** Does what the election timer of a follower does when it expires. */
  void expireElectionTimer() {
    PrivateMembers.invokeMethod(division, "changeToCandidate", false);
  }

  @Override
  public void close() throws IOException {
    hooks.close();
    peers.close();
    server.close();
  }

  /** A state machine without state, in whose methods a test can hold Ratis. */
  private final class Machine extends BaseStateMachine {
    private volatile boolean isPaused;

    @Override
    public void initialize(RaftServer ratis, RaftGroupId group, RaftStorage storage)
        throws IOException {
      super.initialize(ratis, group, storage);
      hooks.pass(Gap.STARTING);
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
      hooks.pass(Gap.SYNCING);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
      hooks.pass(Gap.LEADER_ACCEPTED);
    }

    @Override
    public void pause() {
      isPaused = true;
    }

    @Override
    public LifeCycle.State getLifeCycleState() {
      return isPaused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
    }

    @Override
    public void reinitialize() {
      latestSnapshot = new FileListSnapshotInfo(List.<FileInfo>of(), SNAPSHOT);
      setLastAppliedTermIndex(SNAPSHOT);
      isPaused = false;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
      return latestSnapshot;
    }

    @Override
    public void close() {
      hooks.pass(Gap.CLOSING);
    }
  }
}
