package io.varve.cluster.corrections;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.OpenCloseState;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Runs code of a test on the next thread that reaches a {@link Gap}. The gaps are found by the
 * injection points of Ratis, by its log statements, and by the calls to the state machine.
 */
final class GapHooks implements AutoCloseable {
  private static final Map<String, Gap> INJECTION_POINTS =
      Map.of(
          "RaftServerImpl.appendEntries", Gap.ARRIVED,
          "RaftServerImpl.requestVote", Gap.ARRIVED,
          "RaftServerImpl.installSnapshot", Gap.ARRIVED,
          "RaftServerImpl.startLeaderElection", Gap.ARRIVED,
          "RaftServerImpl.appendTransaction", Gap.ARRIVED,
          "RaftServerImpl.appendEntries.logComplete", Gap.APPENDED);

  private static final String LOG_WRITER_STARTS = "SegmentedRaftLogWorker.runWorker";

  private static final Map<String, Gap> LOG_STATEMENTS =
      Map.of(
          "{}: receive setConfiguration {}", Gap.ARRIVED,
          "{}-{}: {} {} from {}: {}", Gap.DECIDED,
          "{}: successfully install the entire snapshot-{}", Gap.INSTALLED,
          "{}: changes role from {} to {} at term {} for {}", Gap.CHANGING_ROLE);

  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final Map<Gap, Runnable> actions = new ConcurrentHashMap<>();
  private final CompletableFuture<Thread> logWriter = new CompletableFuture<>();
  private final List<Hold> holds = new CopyOnWriteArrayList<>();

  private final TurboFilter logStatements =
      new TurboFilter() {
        @Override
        public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] args, Throwable t) {
          if (format != null && LOG_STATEMENTS.containsKey(format)) {
            pass(LOG_STATEMENTS.get(format));
          }
          return FilterReply.NEUTRAL;
        }
      };

  /** A thread that waits at a gap until it is released. */
  static final class Hold {
    private final CompletableFuture<Boolean> isReached = new CompletableFuture<>();
    private final CompletableFuture<Boolean> isReleased = new CompletableFuture<>();

    void awaitArrival() throws Exception {
      isReached.get(); // unlike join, it ends when the test times out
    }

    void release() {
      isReleased.complete(true);
    }
  }

  GapHooks() {
    logging.getLogger("org.apache.ratis").setLevel(Level.OFF); // it logs each refusal as an error
    logging.addTurboFilter(logStatements);
    CodeInjectionForTesting.put(
        LOG_WRITER_STARTS, (_, _, _) -> logWriter.complete(Thread.currentThread()));
    INJECTION_POINTS.forEach(
        (point, gap) ->
            CodeInjectionForTesting.put(
                point,
                (_, _, _) -> {
                  pass(gap);
                  return true;
                }));
  }

  /** Adds {@link Gap#CHECKED} to an open log. In that gap, Ratis only checks that it is open. */
  void watch(RaftLog log) throws IOException {
    OpenCloseState state =
        new OpenCloseState("watched") {
          @Override
          public void assertOpen() {
            if (actions.containsKey(Gap.CHECKED) && isCalledByAppend()) {
              pass(Gap.CHECKED);
            }
            super.assertOpen();
          }

          @Override
          public boolean close() throws IOException {
            wakeIdleLogWriter();
            return super.close();
          }
        };
    state.open();
    PrivateMembers.setField(log, "state", state);
  }

  /** An idle writer notices the close only after a second, which each test would wait for. */
  private void wakeIdleLogWriter() {
    Thread writer = logWriter.join();
    if (writer.getState() == Thread.State.TIMED_WAITING) {
      writer.interrupt();
    }
  }

  private static boolean isCalledByAppend() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("appendImpl")));
  }

  /** Holds the next thread that reaches the gap. */
  Hold hold(Gap gap) {
    Hold hold = new Hold();
    holds.add(hold);
    onNext(
        gap,
        () -> {
          hold.isReached.complete(true);
          hold.isReleased.join();
        });
    return hold;
  }

  void onNext(Gap gap, Runnable action) {
    actions.put(gap, action);
  }

  void pass(Gap gap) {
    Runnable action = actions.remove(gap);
    if (action != null) {
      action.run();
    }
  }

  @Override
  public void close() {
    actions.clear();
    holds.forEach(Hold::release);
    INJECTION_POINTS.keySet().forEach(CodeInjectionForTesting::remove);
    CodeInjectionForTesting.remove(LOG_WRITER_STARTS);
    logging.getTurboFilterList().remove(logStatements);
    logging.getLogger("org.apache.ratis").setLevel(Level.ERROR);
  }
}
