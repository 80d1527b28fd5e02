package io.varve.client.queue;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.lease.CoordinationCalls;
import io.varve.client.internal.lease.LeaseThreads;
import io.varve.client.internal.lease.LeaseWait;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that a consumer has claimed ahead. A consumer whose jobs are short spends half of its
 * time on claims, so it claims several jobs at once. A job that is not taken soon goes back, so
 * that a slow job does not keep other jobs from other workers. Thread-safe.
 */
final class Prefetch {

  static final int JOBS_PER_CLAIM = 10;

  /** The number of quick polls in a row after which a consumer claims ahead. */
  static final int MIN_STREAK = 32;

  /** Well below the shortest lease, because these claims are not renewed. */
  static final Duration MAX_HOLD = Duration.ofMillis(250);

  private static final long QUICK_NANOS = MAX_HOLD.toNanos() / JOBS_PER_CLAIM;

  private final CoordinationCalls calls;
  private final String queue;
  private final Duration lease;

  @GuardedBy("this")
  private final Deque<LeaseWait.Grant> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private long lastTakenNanos;

  @GuardedBy("this")
  private int streak;

  Prefetch(CoordinationCalls calls, String queue, Duration lease) {
    this.calls = calls;
    this.queue = queue;
    this.lease = lease;
  }

  /** Begins a poll. Returns a job that was claimed ahead, or null. */
  synchronized LeaseWait.@Nullable Grant poll() {
    long nowNanos = calls.nanoTime();
    streak =
        nowNanos - lastTakenNanos < QUICK_NANOS ? Math.min(MIN_STREAK, streak + 1) : streak / 2;
    LeaseWait.Grant next = waiting.peek();
    if (next == null || nowNanos - next.startNanos() > lease.toNanos() / 2) {
      return null; // after a pause of this process, the timer gives the job back
    }
    lastTakenNanos = nowNanos;
    return waiting.remove();
  }

  /** Returns how many jobs the next request should claim. */
  synchronized int limit() {
    return streak < MIN_STREAK ? 1 : JOBS_PER_CLAIM;
  }

  /** Returns the first job of a claim, and keeps the others. */
  synchronized LeaseWait.Grant split(LeaseWait.Grant claim) {
    List<LeaseWait.Grant> jobs =
        claim
            .json()
            .valueStream()
            .map(job -> new LeaseWait.Grant(job, claim.startNanos()))
            .toList();
    lastTakenNanos = calls.nanoTime();
    if (jobs.size() > 1) {
      waiting.addAll(jobs.subList(1, jobs.size()));
      long startNanos = claim.startNanos();
      LeaseThreads threads = calls.leaseThreads();
      var unused =
          threads.runAfter(
              MAX_HOLD.toNanos(),
              () ->
                  remove(job -> job.startNanos() == startNanos)
                      .forEach(job -> threads.send(() -> giveBack(job))));
    }
    return jobs.get(0);
  }

  /** Gives back all jobs that were not taken. Never throws. */
  void giveBackAll() {
    remove(job -> true).forEach(this::giveBack);
  }

  private synchronized List<LeaseWait.Grant> remove(Predicate<LeaseWait.Grant> which) {
    List<LeaseWait.Grant> removed = waiting.stream().filter(which).toList();
    waiting.removeIf(which);
    return removed;
  }

  private void giveBack(LeaseWait.Grant job) {
    JsonBody body =
        JsonBody.of("queue", queue)
            .and("undelivered", true)
            .and("receipt", job.json().required("receipt"));
    calls.cleanUp(lease, "/v1/queues/release", () -> body);
  }
}
