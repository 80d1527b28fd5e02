package io.varve.cluster.corrections;

import static io.varve.cluster.corrections.ScriptedNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.varve.cluster.corrections.GapHooks.Hold;
import io.varve.cluster.corrections.RaftEvent.Acknowledged;
import io.varve.cluster.corrections.RaftEvent.Nothing;
import io.varve.cluster.corrections.RaftEvent.Promise;
import io.varve.cluster.corrections.RaftEvent.Voted;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Races each pair of {@link RaftEvent}s, in both orders. The first event is held at a {@link Gap}
 * until the second event has ended or waits for the first. Then Raft's safety properties must hold.
 */
@Timeout(60)
@Tag("system")
final class RequestPairsTest {
  /** The log of the only leader that commits more than the first entry. */
  private static final List<Long> COMMITTED_TERMS = List.of(1L, 2L, 4L, 4L, 4L);

  @TempDir private Path directory;

  /** The files of the node at the moment when its close returned. */
  private volatile @Nullable Map<Path, Integer> filesAtClose;

  /** An event on a thread of its own. */
  private record Running(RaftEvent event, Thread thread, FutureTask<Promise> result) {}

  static Stream<Arguments> followerRaces() {
    return races(false);
  }

  static Stream<Arguments> leaderRaces() {
    return races(true);
  }

  private static Stream<Arguments> races(boolean isLeader) {
    var events = Stream.of(RaftEvent.values()).filter(each -> each.happensTo(isLeader)).toList();
    List<Arguments> races = new ArrayList<>();
    for (RaftEvent first : events) {
      for (Gap gap : first.gaps()) {
        events.stream()
            .filter(second -> first != RaftEvent.CLOSE || second != RaftEvent.CLOSE)
            .forEach(second -> races.add(arguments(first, gap, second)));
      }
    }
    return races.stream();
  }

  @ParameterizedTest(name = "{0} held at {1}, then {2}")
  @MethodSource("followerRaces")
  void follower_staysSafe(RaftEvent first, Gap gap, RaftEvent second) throws Exception {
    try (ScriptedNode node = ScriptedNode.follower(directory, _ -> {})) {
      race(node, first, gap, second);
    }
  }

  @ParameterizedTest(name = "{0} held at {1}, then {2}")
  @MethodSource("leaderRaces")
  void leader_staysSafe(RaftEvent first, Gap gap, RaftEvent second) throws Exception {
    try (ScriptedNode node = ScriptedNode.leader(directory, _ -> {})) {
      node.peers.syncedIndex = _ -> ScriptedNode.LAST.getIndex();
      race(node, first, gap, second);
    }
  }

  private void race(ScriptedNode node, RaftEvent firstEvent, Gap gap, RaftEvent secondEvent)
      throws Exception {
    Hold hold = node.hooks.hold(gap);
    Running first = start(node, firstEvent);
    hold.awaitArrival();
    Running second = start(node, secondEvent);
    eventually(() -> second.result.isDone() || waits(second, first, gap));
    if (gap == Gap.SYNCING
        && second.result.isDone()
        && promiseOf(second, first) instanceof Acknowledged early) {
      assertThat(early.entry())
          .as("only synced entries are acknowledged")
          .isEqualTo(ScriptedNode.LAST);
    }
    hold.release();
    List<Promise> promises = List.of(promiseOf(first, second), promiseOf(second, first));

    assertElectionsAreSafe(promises, node.log().loadMetadata());
    if (filesAtClose == null) {
      assertLogKeeps(promises, node.log());
      assertMembersAreThoseOfTheLog(node);
      if (firstEvent == RaftEvent.OWN_MEMBER_CHANGE && secondEvent == firstEvent) {
        assertThat(node.log().getNextIndex()).as("one change of members at a time").isEqualTo(3);
      }
    } else {
      assertThat(files()).as("a closed server writes nothing").isEqualTo(filesAtClose);
    }
  }

  private Running start(ScriptedNode node, RaftEvent event) {
    FutureTask<Promise> result =
        new FutureTask<>(
            () -> {
              Promise promise = event.run(node);
              if (event == RaftEvent.CLOSE) {
                filesAtClose = files();
              }
              return promise;
            });
    return new Running(event, Thread.ofPlatform().daemon().start(result), result);
  }

  /** Whether {@code second} cannot go on until the gap of {@code first} is left. */
  private static boolean waits(Running second, Running first, Gap gap) {
    ThreadInfo thread =
        ManagementFactory.getThreadMXBean().getThreadInfo(second.thread.threadId(), 64);
    if (thread == null || thread.getLockOwnerId() == first.thread.threadId()) {
      return thread != null;
    }
    // In the other cases, the thread that is held is not the thread of the first event.
    Set<String> waitingIn =
        switch (gap) {
          case SYNCING ->
              second.event == RaftEvent.HEARTBEAT || second.event == RaftEvent.NEXT_HEARTBEAT
                  ? Set.of()
                  : Set.of("awaitSync", "awaitReply", "shutdownAndWait");
          case REQUESTING_VOTES -> Set.of("waitingGet", "awaitReply");
          default -> Set.of();
        };
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> waitingIn.contains(frame.getMethodName()));
  }

  /** Returns the promise of an event. Only a close or a change of members can refuse it. */
  private static Promise promiseOf(Running running, Running other) throws Exception {
    try {
      return running.result.get();
    } catch (ExecutionException e) {
      boolean isSecondChange =
          running.event == RaftEvent.OWN_MEMBER_CHANGE && other.event == running.event;
      if (other.event == RaftEvent.CLOSE || isSecondChange) {
        return new Nothing();
      }
      throw e;
    }
  }

  private static void assertElectionsAreSafe(List<Promise> promises, RaftStorageMetadata stored) {
    for (Voted vote : only(Voted.class, promises)) {
      assertThat(only(Voted.class, promises))
          .as("one vote in each term")
          .allMatch(
              each -> each.term() != vote.term() || each.candidate().equals(vote.candidate()));
      assertThat(only(Acknowledged.class, promises))
          .as("no vote for a candidate that lacks an acknowledged entry: %s", vote)
          .allMatch(each -> each.term() >= vote.term() || each.entry().compareTo(vote.last()) <= 0);
      assertThat(stored.getTerm()).as("the stored term").isGreaterThanOrEqualTo(vote.term());
      if (stored.getTerm() == vote.term()) {
        assertThat(stored.getVotedFor()).hasToString(vote.candidate());
      }
    }
    assertThat(only(Acknowledged.class, promises))
        .as("the term of each acknowledgment is stored")
        .allMatch(each -> each.term() <= stored.getTerm());
  }

  private static void assertLogKeeps(List<Promise> promises, RaftLog log) {
    only(Acknowledged.class, promises).stream()
        .max(Comparator.comparingLong(Acknowledged::term).thenComparing(Acknowledged::entry))
        .map(Acknowledged::entry)
        .filter(entry -> entry.getIndex() > log.getSnapshotIndex())
        .ifPresent(
            entry ->
                assertThat(log.getTermIndex(entry.getIndex()))
                    .as("only a later leader replaces an acknowledged entry")
                    .isEqualTo(entry));
    for (long index = log.getSnapshotIndex() + 1; index <= log.getLastCommittedIndex(); index++) {
      assertThat(log.getTermIndex(index))
          .as("a committed entry is never replaced")
          .isEqualTo(TermIndex.valueOf(COMMITTED_TERMS.get((int) index), index));
    }
    TermIndex last = log.getLastEntryTermIndex();
    assertThat(only(Voted.class, promises))
        .as("no entry of an earlier term follows a vote: %s", last)
        .allMatch(
            vote ->
                last == null || last.getTerm() >= vote.term() || last.compareTo(vote.last()) <= 0);
    if (log.getSnapshotIndex() >= 0) {
      assertThat(last).as("no entry of an earlier leader follows a snapshot").isNull();
    }
  }

  private static void assertMembersAreThoseOfTheLog(ScriptedNode node) throws IOException {
    long changeIndex = node.log().getSnapshotIndex() < 0 ? 0 : 2;
    for (long i = node.log().getSnapshotIndex() + 1; i < node.log().getNextIndex(); i++) {
      LogEntryProto entry = node.log().get(i);
      changeIndex = entry.hasConfigurationEntry() ? i : changeIndex;
    }
    assertThat(node.division.getRaftConf().getLogEntryIndex())
        .as("the members are those of the last change in the log")
        .isEqualTo(changeIndex);
  }

  private static <T> List<T> only(Class<T> type, List<Promise> promises) {
    return promises.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Returns a hash of each file. */
  private Map<Path, Integer> files() throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}
