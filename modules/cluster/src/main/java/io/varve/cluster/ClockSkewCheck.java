package io.varve.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.clock.StoreClock;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.Handshake;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the {@link StoreClock} of this node with the clocks of the other members. The check
 * decides whether the node may lead, and follows a step of the system clock that a majority
 * confirms. Thread-safe.
 */
final class ClockSkewCheck {
  /*
   * The clock of a store does not step, so it goes wrong only while the node does not run: it was
   * started with a wrong system clock, or suspended. The node must be elected after that. So a
   * comparison at each election comes before any commit with a wrong time. The periodic comparison
   * finds drift.
   *
   * In a tie, neither the earlier nor the later clock is safe. A late clock ends the leases that
   * exist; an early clock writes deadlines that end too soon under the next leader. So only a clock
   * that a majority has confirmed since its start may lead then.
   */
  private static final Logger log = LoggerFactory.getLogger(ClockSkewCheck.class);

  /**
   * The smallest offset that is corrected by a step. Smaller offsets are corrected by slewing the
   * clock.
   */
  private static final long MIN_STEP_MS = 1_000;

  /**
   * A node confirms a step if the step removes all but this fraction of the difference between its
   * clock and this node's clock.
   */
  private static final long STEP_PER_REMAINDER = 4;

  /** How long a handshake may count as the latest handshake of a member. */
  private static final long MAX_HANDSHAKE_AGE_MS = 3_000;

  /** Asks another node for the time. */
  interface PeerClocks {
    /**
     * Returns the {@link Handshake#aheadMs} of the other node. Throws if that node does not respond
     * within seconds.
     */
    long aheadMs(Member node) throws IOException;
  }

  private final String nodeId;
  private final StoreClock clock;
  private final PeerClocks clocks;

  /** Written under the lock of this object, read without it. */
  private volatile boolean isSkewed;

  /** Whether the last comparison that a majority decided was in favor of this clock. */
  @GuardedBy("this")
  private boolean isConfirmed;

  /** Until this time, handshakes may have been compared with the clock as it was before a step. */
  @GuardedBy("this")
  private long staleUntilMs = Long.MIN_VALUE;

  ClockSkewCheck(String nodeId, StoreClock clock, PeerClocks clocks) {
    this.nodeId = nodeId;
    this.clock = clock;
    this.clocks = clocks;
  }

  /** Whether the last comparison found that this node must not lead. */
  boolean isSkewed() {
    return isSkewed;
  }

  /**
   * Compares the clocks like {@link #update}, and returns whether this node may lead. If {@code
   * knownAheadMs} has too few nodes for a majority, as after a start, this method first asks the
   * members.
   */
  boolean mayLead(List<Member> members, List<Long> knownAheadMs) {
    update(members.size(), knownAheadMs.size() < members.size() / 2 ? ask(members) : knownAheadMs);
    return !isSkewed;
  }

  /**
   * Steps the clock if a majority confirms the step, and updates {@link #isSkewed}. Does nothing if
   * too few nodes have responded for a majority.
   *
   * @param aheadMs the recent {@link Handshake#aheadMs} of each other member that responds
   */
  synchronized void update(int members, List<Long> aheadMs) {
    int needed = members / 2; // with this node, a majority
    if (members == 0 || aheadMs.size() < needed || clock.millis() < staleUntilMs) {
      return;
    }
    long offsetMs = clock.offsetMs();
    if (confirmsStep(aheadMs, needed, offsetMs) && clock.stepToSystem(offsetMs)) {
      log.info(
          "A majority of the cluster confirms the system clock; the store's clock steps by {} ms",
          offsetMs);
      staleUntilMs = clock.millis() + MAX_HANDSHAKE_AGE_MS;
      isConfirmed = true;
      isSkewed = false;
      return;
    }
    long agreeing = aheadMs.stream().filter(ClockSkewCheck::agrees).count();
    boolean isOutvoted = aheadMs.size() - agreeing > needed;
    isConfirmed = agreeing >= needed || (isConfirmed && !isOutvoted);
    boolean wasWrong = isSkewed;
    isSkewed = !isConfirmed;
    if (isSkewed && !wasWrong) {
      log.warn(
          "The clock of this node is more than 10 s away from the clocks of other nodes,"
              + " which are ahead by {} ms. Node {} cannot be the leader until a majority agrees"
              + " with its clock. Synchronize the system clocks with NTP",
          aheadMs,
          nodeId);
    }
  }

  /**
   * Asks all members at once, and waits only for a majority, so that a member that is down causes
   * no delay.
   */
  private List<Long> ask(List<Member> members) {
    List<Member> others = members.stream().filter(each -> !each.id().equals(nodeId)).toList();
    BlockingQueue<Optional<Long>> responses = new LinkedBlockingQueue<>();
    for (Member other : others) {
      Thread.ofVirtual().name("varve-clock-check").start(() -> ask(other, responses));
    }
    List<Long> aheadMs = new ArrayList<>();
    try {
      for (int i = 0; i < others.size() && aheadMs.size() < members.size() / 2; i++) {
        responses.take().ifPresent(aheadMs::add);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the node stops
    }
    return aheadMs;
  }

  private void ask(Member other, BlockingQueue<Optional<Long>> responses) {
    Optional<Long> response = Optional.empty();
    try {
      response = Optional.of(clocks.aheadMs(other));
    } catch (IOException e) {
      log.debug("Cannot read the clock of node {}", other.describe(), e);
    } finally {
      responses.add(response);
    }
  }

  /**
   * Whether a majority agrees with the system clock, and no majority agrees with the store's clock.
   */
  private static boolean confirmsStep(List<Long> aheadMs, int needed, long offsetMs) {
    long forSystem = aheadMs.stream().filter(ms -> confirms(ms, offsetMs)).count();
    long forStore = aheadMs.stream().filter(ms -> agrees(ms) && !confirms(ms, offsetMs)).count();
    return forSystem >= needed && forStore < needed;
  }

  private static boolean confirms(long aheadMs, long offsetMs) {
    long remainderMs = aheadMs - offsetMs;
    return Math.abs(offsetMs) > MIN_STEP_MS
        && agrees(remainderMs)
        && Math.abs(remainderMs) <= Math.abs(offsetMs) / STEP_PER_REMAINDER;
  }

  private static boolean agrees(long aheadMs) {
    return Math.abs(aheadMs) <= Handshake.MAX_CLOCK_SKEW_MS;
  }
}
