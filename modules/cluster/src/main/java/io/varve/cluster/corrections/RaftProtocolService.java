package io.varve.cluster.corrections;

import java.io.IOException;
import java.util.function.Function;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.function.CheckedFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service for the Raft requests of other nodes. This service replaces the service of Ratis
 * that has the same name, and blocks the thread of each call. Thread-safe.
 *
 * <p>The service refuses a request that is addressed to another node, or to an earlier disk of this
 * node. Ratis checks only the Raft group, which all clusters of one name share, so the leader of a
 * cluster that this node has left would overwrite its store.
 */
final class RaftProtocolService extends RaftServerProtocolServiceImplBase {
  private static final Logger log = LoggerFactory.getLogger(RaftProtocolService.class);

  private final RaftPeerId self;
  private final RaftServerProtocol handler;

  RaftProtocolService(RaftPeerId self, RaftServerProtocol handler) {
    this.self = self;
    this.handler = handler;
  }

  @Override
  public void requestVote(
      RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
    new Call<>(RequestVoteRequestProto::getServerRequest, handler::requestVote, replies)
        .onOnly(request);
  }

  @Override
  public void startLeaderElection(
      StartLeaderElectionRequestProto request,
      StreamObserver<StartLeaderElectionReplyProto> replies) {
    new Call<>(
            StartLeaderElectionRequestProto::getServerRequest,
            handler::startLeaderElection,
            replies)
        .onOnly(request);
  }

  @Override
  public StreamObserver<AppendEntriesRequestProto> appendEntries(
      StreamObserver<AppendEntriesReplyProto> replies) {
    return new Call<>(AppendEntriesRequestProto::getServerRequest, handler::appendEntries, replies);
  }

  @Override
  public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
      StreamObserver<InstallSnapshotReplyProto> replies) {
    return new Call<>(
        InstallSnapshotRequestProto::getServerRequest, handler::installSnapshot, replies);
  }

  /** The requests of one call, which gRPC delivers one after the other. */
  private final class Call<Q, R> implements StreamObserver<Q> {
    private final Function<Q, RaftRpcRequestProto> headerOf;
    private final CheckedFunction<Q, R, IOException> method;
    private final StreamObserver<R> replies;
    private boolean isClosed;

    Call(
        Function<Q, RaftRpcRequestProto> headerOf,
        CheckedFunction<Q, R, IOException> method,
        StreamObserver<R> replies) {
      this.headerOf = headerOf;
      this.method = method;
      this.replies = replies;
    }

    /** Handles the request of a unary call. */
    void onOnly(Q request) {
      onNext(request);
      onCompleted();
    }

    @Override
    public void onNext(Q request) {
      if (isClosed) {
        return;
      }
      RaftRpcRequestProto header = headerOf.apply(request);
      if (!header.getReplyId().equals(self.toByteString())) {
        String reason =
            ("The request is for node %s, but node %s has this address. Remove the node that"
                    + " no longer has this address from its cluster.")
                .formatted(header.getReplyId().toStringUtf8(), self);
        close(Status.FAILED_PRECONDITION.withDescription(reason).asException());
        return;
      }
      try {
        replies.onNext(method.apply(request));
      } catch (IOException | RuntimeException e) {
        log.debug(
            "A Raft request of node {} has failed", header.getRequestorId().toStringUtf8(), e);
        // As in Ratis, a failed heartbeat gets no reply, because an error would reset the entries.
        if (!isHeartbeat(request)) {
          close(GrpcUtil.wrapException(e, header.getCallId(), false));
        }
      }
    }

    private static boolean isHeartbeat(Object request) {
      return request instanceof AppendEntriesRequestProto append && append.getEntriesCount() == 0;
    }

    private void close(Exception error) {
      isClosed = true;
      replies.onError(error);
    }

    @Override
    public void onError(Throwable cause) {
      isClosed = true;
    }

    @Override
    public void onCompleted() {
      if (!isClosed) {
        isClosed = true;
        replies.onCompleted();
      }
    }
  }
}
