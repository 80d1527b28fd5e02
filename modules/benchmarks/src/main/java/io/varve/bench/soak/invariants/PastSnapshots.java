package io.varve.bench.soak.invariants;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.bench.soak.store.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Some of the snapshots that were read: at its revision each must look the same for ever, or be
 * refused. Thread-safe.
 */
public final class PastSnapshots {
  private static final int KEPT = 64;

  private final WrongResponses wrong;

  @GuardedBy("this")
  private final Deque<Taken> taken = new ArrayDeque<>();

  /** A snapshot, and when it was the newest. */
  public record Taken(Snapshot snapshot, long nanos) {}

  PastSnapshots(WrongResponses wrong) {
    this.wrong = wrong;
  }

  public synchronized void add(Snapshot snapshot, long nanos) {
    taken.addLast(new Taken(snapshot, nanos));
    if (taken.size() > KEPT) {
      taken.removeFirst();
    }
  }

  /** One of them, or null if there is none yet. */
  public synchronized @Nullable Taken pick(RandomGenerator random) {
    return taken.isEmpty() ? null : new ArrayList<>(taken).get(random.nextInt(taken.size()));
  }

  /** The revision of {@code before} was read again. */
  public void check(Taken before, Snapshot again) {
    if (!before.snapshot().equals(again)) {
      wrong.add(
          "the past changed",
          "revision "
              + before.snapshot().revision()
              + " is not what it was when it was the newest");
    }
  }
}
