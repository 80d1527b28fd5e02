package io.varve.cluster.raft;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a follower from acknowledging entries that it has not synced. Requests with entries reach
 * Ratis one at a time. Heartbeats never wait. Thread-safe.
 */
public final class DurableAckInterceptor implements ServerInterceptor {
  /*
   * Requests overlap after a broken connection or an election. By default, Ratis 3.3.0 takes a
   * request for a duplicate if it begins at the same index as one in progress, whatever entries it
   * has. RaftOptions turns that off, which leaves three cases to this class:
   *
   * - The log expects no concurrent appends.
   * - A request without a new entry is acknowledged at once, also if its entries are not synced.
   * - Until entries that replace others are synced, Ratis may count the sync of the old ones.
   */

  /** Where tests hold requests back. At the injection point of Ratis, they would hold the lock. */
  public static final String INJECTION_POINT = "DurableAckInterceptor.onMessage";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  /** Entries that a snapshot has overtaken count as unsynced until the next one is appended. */
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<RaftServer.@Nullable Division> division;
  private final ReentrantLock appending = new ReentrantLock();

  /** How the entries of a request relate to the log. */
  private enum Overlap {
    NONE,
    /** The log has an entry at the index of the first one. */
    SOME,
    /** The log has all of them, and has not synced the last one. */
    UNSYNCED
  }

  DurableAckInterceptor(Supplier<RaftServer.@Nullable Division> division) {
    this.division = division;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var tracked = new TrackedCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(tracked, headers)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto request) {
          pass(request, tracked, () -> super.onMessage(message));
        } else {
          super.onMessage(message);
        }
      }
    };
  }

  private void pass(AppendEntriesRequestProto request, TrackedCall<?, ?> call, Runnable handler) {
    var _ = CodeInjectionForTesting.execute(INJECTION_POINT, this, null, request);
    if (request.getEntriesCount() == 0) {
      handler.run();
      return;
    }
    if (call.isClosed) {
      return; // its replies could not be tracked; the leader sends the entries again
    }
    appending.lock();
    try {
      switch (awaitSync(request)) {
        case NONE -> handler.run();
        case SOME -> {
          handler.run();
          while (!call.hasRepliedTo(request) && isAlive()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
          }
        }
        case UNSYNCED ->
            call.close(
                Status.UNAVAILABLE.withDescription("These entries are still being synced."),
                new Metadata());
      }
    } finally {
      appending.unlock();
    }
  }

  /** Waits while a request repeats unsynced entries, since a refusal also loses earlier replies. */
  private Overlap awaitSync(AppendEntriesRequestProto request) {
    long deadlineNanos = System.nanoTime() + SYNC_TIMEOUT.toNanos();
    Overlap overlap = overlapOf(request);
    while (overlap == Overlap.UNSYNCED && deadlineNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      overlap = overlapOf(request);
    }
    return overlap;
  }

  private Overlap overlapOf(AppendEntriesRequestProto request) {
    RaftServer.Division follower = division.get();
    LogEntryProto last = request.getEntriesList().getLast();
    try {
      RaftLog entries = follower == null ? null : follower.getRaftLog();
      if (entries == null || request.getEntries(0).getIndex() >= entries.getNextIndex()) {
        return Overlap.NONE;
      }
      return entries.contains(TermIndex.valueOf(last)) && entries.getFlushIndex() < last.getIndex()
          ? Overlap.UNSYNCED
          : Overlap.SOME;
    } catch (IllegalStateException _) {
      return Overlap.NONE; // the log is not open, so Ratis refuses the request
    }
  }

  private boolean isAlive() {
    RaftServer.Division follower = division.get();
    return follower != null && follower.getInfo().isAlive();
  }

  /**
   * Notes the replies of Ratis. It also replies on a canceled call, since it learns of that only
   * after {@code onMessage} has returned.
   */
  private static final class TrackedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private volatile long repliedCallId = -1;
    private volatile boolean isClosed;

    TrackedCall(ServerCall<Q, R> call) {
      super(call);
    }

    boolean hasRepliedTo(AppendEntriesRequestProto request) {
      return isClosed || repliedCallId >= request.getServerRequest().getCallId();
    }

    @Override
    public synchronized void sendMessage(R message) {
      if (message instanceof AppendEntriesReplyProto reply && !reply.getIsHearbeat()) {
        repliedCallId = reply.getServerReply().getCallId();
      }
      if (!isClosed) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!isClosed) {
        isClosed = true;
        super.close(status, trailers);
      }
    }
  }
}
