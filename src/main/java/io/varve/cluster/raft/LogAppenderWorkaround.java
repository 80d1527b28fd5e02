package io.varve.cluster.raft;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * The gRPC transport of Ratis 3.3.0, with corrections of the log appender, which sends the entries
 * of a leader to one follower. Ratis creates it by its name. Thread-safe.
 */
final class LogAppenderWorkaround implements RpcType {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The followers for which this node could not read an entry of its log. */
  private final Set<RaftPeerId> needSnapshot = ConcurrentHashMap.newKeySet();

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
        if (!needSnapshot.remove(follower.getId())
            && state.isFollowerBootstrapping(follower)
            && isMember(leader, follower)) {
          resume(leader, follower);
        }
        return new PatchedLogAppender(leader, state, follower);
      }
    };
  }

  private static boolean isMember(RaftServer.Division leader, FollowerInfo follower) {
    return leader.getRaftConf().getPeer(follower.getId()) != null;
  }

  /**
   * Continues to send to a member after the last committed entry. Ratis replaces an appender that
   * has thrown, as one may when its connection breaks. It then takes the follower for a node that
   * is being added: it sends a snapshot of the whole store, and ignores the follower's term.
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

  private final class PatchedLogAppender extends GrpcLogAppender {
    PatchedLogAppender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
      super(leader, state, follower);
    }

    /**
     * Sends no extra heartbeat while there are entries to send, which carry the commit index too.
     * For a heartbeat, Ratis drops the entries that it has collected. So with one after each
     * commit, a follower that is far behind would never get any.
     */
    @Override
    public void triggerHeartbeat() {
      if (!hasAppendEntries()) {
        super.triggerHeartbeat();
      }
    }

    @Override
    public void run() throws IOException {
      try {
        super.run();
      } catch (IOException | RuntimeException e) {
        if (e instanceof RaftLogIOException) {
          needSnapshot.add(getFollowerId());
        }
        awaitEndOfAddition();
        throw e;
      }
    }

    /**
     * Waits until a new node is a member, or its addition has timed out. Before that, Ratis would
     * remove this appender without a replacement, conclude that the node has caught up, and send it
     * nothing for the rest of the term.
     */
    private void awaitEndOfAddition() throws InterruptedIOException {
      try {
        while (isRunning() && !isMember(getServer(), getFollower())) {
          Thread.sleep(POLL_INTERVAL);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("The addition of the node has ended.");
      }
    }
  }
}
