package io.varve.cluster.corrections;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.IOUtils;

/** The appenders of this node while it leads, one for each follower. Thread-safe. */
final class LogAppenders {
  /** How often the progress of a change of members is checked within one staging timeout. */
  private static final int CHECKS_PER_TIMEOUT = 20;

  private final LongConsumer electionCheck;
  private final Duration stagingTimeout;
  private final Predicate<RaftPeerId> isRefused;
  private final Map<RaftPeerId, RetryingLogAppender> byFollower = new ConcurrentHashMap<>();

  /**
   * Creates the empty set of appenders.
   *
   * @param electionCheck throws if this node may not lead the given term
   * @param stagingTimeout the time after which Ratis gives up on a new node that is silent
   * @param isRefused whether a follower must get nothing
   */
  LogAppenders(
      LongConsumer electionCheck, Duration stagingTimeout, Predicate<RaftPeerId> isRefused) {
    this.electionCheck = electionCheck;
    this.stagingTimeout = stagingTimeout;
    this.isRefused = isRefused;
  }

  /** Creates an appender. A new leader calls this before it appends its first entry. */
  LogAppender create(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
    electionCheck.accept(leader.getInfo().getCurrentTerm());
    byFollower.values().removeIf(each -> !each.getLeaderState().equals(state) || !each.isRunning());
    var appender = new RetryingLogAppender(leader, state, follower, isRefused);
    byFollower.put(follower.getId(), appender);
    return appender;
  }

  /** Tells each follower of a commit as soon as the follower has synced that entry. */
  void announce(long commitIndex) {
    byFollower.values().forEach(each -> each.announce(commitIndex));
  }

  /**
   * Waits for a change of members while the change makes progress. Ratis has a timeout only for a
   * new node that is silent, and checks that timeout only while nothing is written.
   *
   * @throws ReconfigurationTimeoutException after at most four staging timeouts without progress
   */
  RaftClientReply awaitMemberChange(CompletableFuture<RaftClientReply> reply) throws IOException {
    long progress = Long.MIN_VALUE;
    for (int idleChecks = 0; idleChecks < 4 * CHECKS_PER_TIMEOUT; idleChecks++) {
      try {
        return reply.get(stagingTimeout.toNanos() / CHECKS_PER_TIMEOUT, TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) {
        List<RetryingLogAppender> adding =
            byFollower.values().stream()
                .filter(each -> each.isRunning() && each.isAdding())
                .toList();
        long progressNow = adding.stream().mapToLong(RetryingLogAppender::progress).sum();
        if (progressNow != progress) {
          progress = progressNow;
          idleChecks = 0;
        }
        if (idleChecks >= 2 * CHECKS_PER_TIMEOUT) {
          adding.forEach(RetryingLogAppender::abandonAddition);
        }
        if (idleChecks >= CHECKS_PER_TIMEOUT) {
          adding.forEach(RetryingLogAppender::checkAddition);
        }
      } catch (ExecutionException e) {
        throw IOUtils.toIOException(e);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("The change of members was interrupted.");
      }
    }
    throw new ReconfigurationTimeoutException("The change of members makes no progress.");
  }
}
