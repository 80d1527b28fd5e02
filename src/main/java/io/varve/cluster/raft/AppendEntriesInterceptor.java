package io.varve.cluster.raft;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a follower from acknowledging entries that it has not synced. Requests with entries reach
 * Ratis one at a time, and one that repeats entries waits for their sync. Heartbeats never wait.
 * Thread-safe.
 */
public final class AppendEntriesInterceptor implements ServerInterceptor {
  /*
   * Requests overlap after a broken connection or an election. By default, Ratis 3.3.0 takes a
   * request for a duplicate if it begins at the same index as one in progress, whatever entries it
   * has. RaftOptions turns that off. Then Ratis expects no concurrent requests, and acknowledges a
   * repeated entry at once.
   */

  /** Where tests hold requests back. At the injection point of Ratis, they would hold the lock. */
  public static final String INJECTION_POINT = "AppendEntriesInterceptor.onMessage";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private final Supplier<RaftServer.@Nullable Division> division;
  private final ReentrantLock appending = new ReentrantLock();

  AppendEntriesInterceptor(Supplier<RaftServer.@Nullable Division> division) {
    this.division = division;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto request) {
          pass(request, () -> super.onMessage(message));
        } else {
          super.onMessage(message);
        }
      }
    };
  }

  private void pass(AppendEntriesRequestProto request, Runnable handler) {
    var _ = CodeInjectionForTesting.execute(INJECTION_POINT, this, null, request);
    if (request.getEntriesCount() == 0) {
      handler.run();
      return;
    }
    appending.lock();
    try {
      while (repeatsUnsyncedEntries(request)) {
        if (Context.current().isCancelled()) {
          return;
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
      handler.run();
    } finally {
      appending.unlock();
    }
  }

  private boolean repeatsUnsyncedEntries(AppendEntriesRequestProto request) {
    RaftServer.Division follower = division.get();
    if (follower == null) {
      return false;
    }
    try {
      RaftLog entries = follower.getRaftLog();
      long lastIndex = entries.getNextIndex() - 1;
      return request.getEntries(0).getIndex() <= lastIndex && entries.getFlushIndex() < lastIndex;
    } catch (IllegalStateException _) {
      return false; // the log is not open, so Ratis refuses the request
    }
  }
}
