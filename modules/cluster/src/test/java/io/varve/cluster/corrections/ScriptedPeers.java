package io.varve.cluster.corrections;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** All other nodes of a {@link ScriptedNode}, behind one port. They reply as the test says. */
final class ScriptedPeers extends RaftServerProtocolServiceImplBase implements AutoCloseable {
  /** Stands for a peer that sends no reply. */
  static final long SILENT = Long.MIN_VALUE;

  final List<RequestVoteRequestProto> voteRequests = new CopyOnWriteArrayList<>();
  final List<AppendEntriesRequestProto> appends = new CopyOnWriteArrayList<>();
  final CompletableFuture<InstallSnapshotRequestProto> firstChunk = new CompletableFuture<>();

  /** Decides each vote; it may block. */
  volatile Predicate<RequestVoteRequestProto> grants = _ -> false;

  /** The last index that a peer has synced, by its id. */
  volatile ToLongFunction<String> syncedIndex = _ -> Long.MAX_VALUE;

  private final GapHooks hooks;
  private final Server server;

  ScriptedPeers(GapHooks hooks) throws IOException {
    this.hooks = hooks;
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(this)
            .build()
            .start();
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  static String recipientOf(AppendEntriesRequestProto request) {
    return request.getServerRequest().getReplyId().toStringUtf8();
  }

  @Override
  public void requestVote(
      RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
    voteRequests.add(request);
    hooks.pass(Gap.REQUESTING_VOTES);
    replies.onNext(
        RequestVoteReplyProto.newBuilder()
            .setServerReply(replyTo(request.getServerRequest()).setSuccess(grants.test(request)))
            .setTerm(request.getCandidateTerm())
            .build());
    replies.onCompleted();
  }

  @Override
  public StreamObserver<AppendEntriesRequestProto> appendEntries(
      StreamObserver<AppendEntriesReplyProto> replies) {
    return new StreamObserver<>() {
      @Override
      public void onNext(AppendEntriesRequestProto request) {
        appends.add(request);
        long synced = syncedIndex.applyAsLong(recipientOf(request));
        if (synced != SILENT) {
          replies.onNext(acknowledgment(request, synced));
        }
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {
        replies.onCompleted();
      }
    };
  }

  /** Replies to a chunk only after the next one, because Ratis notes a chunk after sending it. */
  @Override
  public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
      StreamObserver<InstallSnapshotReplyProto> replies) {
    return new StreamObserver<>() {
      private int lastIndex = -1;

      @Override
      public void onNext(InstallSnapshotRequestProto chunk) {
        firstChunk.complete(chunk);
        replyToLast();
        lastIndex = chunk.getSnapshotChunk().getRequestIndex();
      }

      private void replyToLast() {
        if (lastIndex >= 0) {
          replies.onNext(InstallSnapshotReplyProto.newBuilder().setRequestIndex(lastIndex).build());
        }
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {
        replyToLast();
        replies.onCompleted();
      }
    };
  }

  private static AppendEntriesReplyProto acknowledgment(
      AppendEntriesRequestProto request, long syncedIndex) {
    long previous = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
    long matchIndex = Math.min(syncedIndex, previous + request.getEntriesCount());
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest()).setSuccess(true))
        .setTerm(request.getLeaderTerm())
        .setIsHearbeat(request.getEntriesCount() == 0)
        .setMatchIndex(matchIndex)
        .setFollowerCommit(Math.min(matchIndex, request.getLeaderCommit()))
        .build();
  }

  private static RaftRpcReplyProto.Builder replyTo(RaftRpcRequestProto request) {
    return RaftRpcReplyProto.newBuilder()
        .setRequestorId(request.getRequestorId())
        .setReplyId(request.getReplyId())
        .setRaftGroupId(request.getRaftGroupId())
        .setCallId(request.getCallId());
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
