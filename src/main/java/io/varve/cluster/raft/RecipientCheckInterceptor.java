package io.varve.cluster.raft;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Refuses Raft requests that are addressed to another node, or to an earlier disk of this one.
 * Thread-safe.
 *
 * <p>Ratis 3.3.0 checks only the Raft group, which all clusters of one name share. So the leader of
 * a cluster that this node has left would overwrite its store.
 */
record RecipientCheckInterceptor(RaftPeerId self) implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      // gRPC calls a listener from one thread at a time.
      private boolean isRefused;

      @Override
      public void onMessage(Q message) {
        if (isRefused) {
          return;
        }
        RaftRpcRequestProto header = headerOf(message);
        if (header == null || header.getReplyId().equals(self.toByteString())) {
          super.onMessage(message);
          return;
        }
        isRefused = true;
        String reason =
            "The request is for node %s, but node %s has this address. Remove the former from its cluster."
                .formatted(header.getReplyId().toStringUtf8(), self);
        call.close(Status.FAILED_PRECONDITION.withDescription(reason), new Metadata());
      }

      @Override
      public void onHalfClose() {
        if (!isRefused) {
          super.onHalfClose();
        }
      }
    };
  }

  /** Returns null for a message that is not part of the protocol between Raft servers. */
  private static @Nullable RaftRpcRequestProto headerOf(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto request -> request.getServerRequest();
      case InstallSnapshotRequestProto request -> request.getServerRequest();
      case RequestVoteRequestProto request -> request.getServerRequest();
      case StartLeaderElectionRequestProto request -> request.getServerRequest();
      case ReadIndexRequestProto request -> request.getServerRequest();
      default -> null;
    };
  }
}
