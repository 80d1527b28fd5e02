package io.varve.cluster.corrections;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The gRPC transport of Ratis, with the appenders of {@link LogAppenders}. Ratis creates this class
 * by its name, so the appenders arrive as a parameter. Thread-safe.
 */
final class CorrectedTransport implements RpcType {
  static final String APPENDERS_PARAMETER = "varve.appenders";

  @Override
  public String name() {
    return getClass().getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    LogAppenders appenders = parameters.getNonNull(APPENDERS_PARAMETER, LogAppenders.class);
    return new GrpcFactory(parameters) {
      @Override
      public LogAppender newLogAppender(
          RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
        return appenders.create(leader, state, follower);
      }
    };
  }
}
