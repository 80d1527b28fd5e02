package io.varve.cluster.read;

import io.varve.cluster.peer.PeerStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that no later leader has changed any store. The response of a majority is reused for
 * {@link #DURATION}, counted from when the request was sent; {@link LeaseExpiryWait} keeps all
 * nodes from applying the entries of a later leader for that long. See docs/internals/cluster.md.
 * Thread-safe.
 */
final class LeaderLease {
  /**
   * The duration of the lease, which is part of the protocol. A node must not shorten its wait
   * while another node still uses a lease of this duration.
   */
  static final Duration DURATION = Duration.ofMillis(100);

  private static final CompletableFuture<Boolean> CONFIRMED =
      CompletableFuture.completedFuture(true);

  private final Supplier<CompletableFuture<Long>> majority;
  private final boolean isEnabled;
  private final InstantSource wallClock;
  private final LongSupplier nanoTime;
  private final CallCoalescer<Long> confirmation = new CallCoalescer<>(this::askMajority);

  /** A confirmed term, and when the question was sent, by both clocks. */
  private record Grant(long term, long askedNanos, long askedMs) {}

  private volatile @Nullable Grant grant;

  /**
   * Creates the lease of a node.
   *
   * @param majority asks the nodes; completes with the term that a majority is still in, or with
   *     {@link PeerStream#NONE}
   * @param isEnabled false to ask the majority on every read, which relies on no clock
   * @param wallClock the time of day as the system has it. Unlike {@code nanoTime}, this clock
   *     advances while a machine is suspended
   */
  LeaderLease(
      Supplier<CompletableFuture<Long>> majority,
      boolean isEnabled,
      InstantSource wallClock,
      LongSupplier nanoTime) {
    this.majority = majority;
    this.isEnabled = isEnabled;
    this.wallClock = wallClock;
    this.nanoTime = nanoTime;
  }

  /**
   * Completes with true if, at the time of this call, no node had applied an entry that the leader
   * of a term after {@code term} committed.
   */
  CompletableFuture<Boolean> confirm(long term) {
    Grant held = grant;
    if (isEnabled && held != null && held.term == term) {
      long ageNanos = ageNanos(held);
      if (ageNanos < DURATION.toNanos()) {
        if (ageNanos > DURATION.toNanos() / 2) {
          confirmation.sendIfIdle(); // so that the next reads need not wait
        }
        return CONFIRMED;
      }
    }
    return confirmation.next().thenApply(confirmed -> confirmed == term);
  }

  /** The age of the grant, by whichever of the two clocks has advanced more. */
  private long ageNanos(Grant held) {
    long wallMs = Math.min(Math.abs(wallClock.millis() - held.askedMs), DURATION.toMillis());
    return Math.max(nanoTime.getAsLong() - held.askedNanos, Duration.ofMillis(wallMs).toNanos());
  }

  private CompletableFuture<Long> askMajority() {
    long askedNanos = nanoTime.getAsLong();
    long askedMs = wallClock.millis();
    return majority
        .get()
        .thenApply(
            term -> {
              grant = new Grant(term, askedNanos, askedMs);
              return term;
            });
  }
}
