package io.varve.cluster.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.FreePorts;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower that is still syncing its first entry, with the test in place of its leaders. */
@Timeout(60)
final class DurableAckInterceptorTest {
  private final CompletableFuture<Boolean> isSyncing = new CompletableFuture<>();
  private final CompletableFuture<Void> sync = new CompletableFuture<>();
  private final CompletableFuture<Boolean> isTruncating = new CompletableFuture<>();
  private final CompletableFuture<Void> truncation = new CompletableFuture<>();
  private final LocalRaftServer server;
  private final RaftServer.Division follower;
  private final ManagedChannel channel;

  DurableAckInterceptorTest(@TempDir Path directory) {
    int port = FreePorts.find(1).getFirst();
    var self = new Member("n1", InetSocketAddress.createUnresolved("localhost", port), "n1:1");
    Duration timeout = Duration.ofMinutes(1);
    var settings =
        new ClusterSettings(
            "test",
            "n1",
            List.of(self),
            null,
            port,
            directory,
            timeout,
            timeout,
            true,
            timeout,
            null);
    server = new LocalRaftServer(settings, SlowDisk::new);
    server.prepareToJoin();
    follower = requireNonNull(server.division());
    channel = NettyChannelBuilder.forAddress("localhost", port).usePlaintext().build();
    var _ = append(1, 1);
    isSyncing.join();
  }

  /** Ratis waits for this at each sync and truncation of its log. */
  private final class SlowDisk extends BaseStateMachine {
    @Override
    public CompletableFuture<Void> flush(long index) {
      isSyncing.complete(true);
      return sync;
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
      isTruncating.complete(true);
      return truncation;
    }
  }

  @AfterEach
  void close() {
    sync.complete(null);
    truncation.complete(null);
    channel.shutdownNow();
    server.close();
  }

  @Test
  void heartbeat_doesNotWait() {
    var _ = append(1, 2);
    await().until(() -> follower.getRaftLog().getNextIndex() == 2);

    assertThat(append(1, 0).join().getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void repeatedEntry_isAcknowledgedAfterItsSync() {
    assertThat(matchIndexAfterSync(append(1, 1))).isZero();
  }

  @Test
  void repeatedEntry_whoseSyncHangs_isRefused() {
    assertThatThrownBy(append(1, 1)::join).hasMessageContaining("still being synced");

    sync.complete(null);
    await().until(() -> follower.getRaftLog().getFlushIndex() == 0);
    assertThat(append(1, 1).join().getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void repeatedEntryWithANewOne_appendsTheNewOne() {
    assertThat(matchIndexAfterSync(append(1, 2))).isOne();

    assertThat(follower.getRaftLog().getFlushIndex()).isOne();
  }

  @Test
  void entryOfTheNextLeader_replacesTheOneThatIsBeingSynced() {
    assertThat(matchIndexAfterSync(append(2, 1))).isZero();

    assertThat(follower.getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 0));
  }

  /** Until the truncation is done, the flush index is that of the old entry. */
  @Test
  void repeatedEntryThatReplacesASyncedOne_waitsForItsOwnSync() {
    sync.complete(null);
    await().until(() -> follower.getRaftLog().getFlushIndex() == 0);
    var replacing = append(2, 1);
    isTruncating.join();

    var repeated = append(2, 1);

    await("no reply").during(Duration.ofMillis(300)).until(() -> !repeated.isDone());
    truncation.complete(null);
    assertThat(List.of(replacing.join(), repeated.join()))
        .allMatch(reply -> reply.getResult() == AppendResult.SUCCESS);
  }

  private long matchIndexAfterSync(CompletableFuture<AppendEntriesReplyProto> reply) {
    await("no reply").during(Duration.ofMillis(300)).until(() -> !reply.isDone());
    sync.complete(null);
    truncation.complete(null);
    assertThat(reply.join().getResult()).isEqualTo(AppendResult.SUCCESS);
    return reply.join().getMatchIndex();
  }

  /** Sends the first entries of the log on a new stream, as after a broken connection. */
  private CompletableFuture<AppendEntriesReplyProto> append(long term, int entries) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8("leader" + term))
                    .setReplyId(server.id().toByteString())
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(follower.getGroup().getGroupId().toByteString())))
            .setLeaderTerm(term)
            .setLeaderCommit(-1)
            .setInitializing(true);
    var content =
        StateMachineLogEntryProto.newBuilder().setClientId(ClientId.randomId().toByteString());
    for (int index = 0; index < entries; index++) {
      request.addEntries(
          LogEntryProto.newBuilder()
              .setTerm(term)
              .setIndex(index)
              .setStateMachineLogEntry(content));
    }
    FirstReply reply = new FirstReply(new CompletableFuture<>());
    RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(reply).onNext(request.build());
    return reply.result();
  }

  private record FirstReply(CompletableFuture<AppendEntriesReplyProto> result)
      implements StreamObserver<AppendEntriesReplyProto> {
    @Override
    public void onNext(AppendEntriesReplyProto reply) {
      result.complete(reply);
    }

    @Override
    public void onError(Throwable cause) {
      result.completeExceptionally(cause);
    }

    @Override
    public void onCompleted() {}
  }
}
