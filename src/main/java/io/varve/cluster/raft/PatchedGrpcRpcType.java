package io.varve.cluster.raft;

import java.lang.reflect.Method;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The gRPC transport of Ratis 3.3.0, with two corrections of the log appender, which sends the
 * entries of a leader to one follower. Ratis creates it by its name. Thread-safe.
 */
final class PatchedGrpcRpcType implements RpcType {
  @Override
  public String name() {
    return getClass().getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new GrpcFactory(parameters) {
      @Override
      public LogAppender newLogAppender(
          RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
        if (state.isFollowerBootstrapping(follower)
            && leader.getRaftConf().getPeer(follower.getId()) != null) {
          resume(leader, follower);
        }
        return new EntriesFirstLogAppender(leader, state, follower);
      }
    };
  }

  /**
   * Continues with a member as a new leader would. Ratis replaces an appender that has thrown, as
   * one may when its connection breaks. It then takes the follower for a node that is being added:
   * it sends a snapshot of the whole store, and ignores the follower's term.
   */
  private static void resume(RaftServer.Division leader, FollowerInfo follower) {
    follower.setNextIndex(leader.getRaftLog().getLastCommittedIndex() + 1);
    try {
      Method catchUp = follower.getClass().getDeclaredMethod("catchUp");
      catchUp.setAccessible(true);
      catchUp.invoke(follower);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(
          "Cannot resume the replication to a follower: this version of Ratis lacks catchUp. Use"
              + " the version of Ratis that Varve was built with.",
          e);
    }
  }

  /**
   * Sends no extra heartbeat while it has entries to send, which carry the commit index too. For a
   * heartbeat, Ratis drops the entries that it has collected. So with one after each commit, a
   * follower that is far behind would never get any.
   */
  private static final class EntriesFirstLogAppender extends GrpcLogAppender {
    EntriesFirstLogAppender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
      super(leader, state, follower);
    }

    @Override
    public void triggerHeartbeat() {
      if (!hasAppendEntries()) {
        super.triggerHeartbeat();
      }
    }
  }
}
