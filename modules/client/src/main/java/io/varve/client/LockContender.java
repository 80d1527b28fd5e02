package io.varve.client;

import static io.varve.client.VarveComparison.EQ;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes one attempt to acquire a {@link VarveLock}. An instance serves a single call in a single
 * thread.
 */
final class LockContender {
  /*
   * A waiter does not depend on a clock. Each renewal of its lease also tries to take the lock, and
   * succeeds if that lease is first in the queue. The watch only makes the handover prompt, so a
   * failed watch does not affect safety. A waiter whose lease has expired joins the end of the
   * queue again.
   */
  private static final Pattern TOKEN = Pattern.compile(";token=(\\d{1,18})");

  private final ConditionalCalls calls;
  private final VarveLock lock;
  private final Duration lease;

  /**
   * The value of both the lease key and the holder key: a unique id, a space, and the name of the
   * owner.
   */
  private final String value;

  /**
   * The request that joins the queue of waiters, if it was sent but has received no response;
   * otherwise null.
   */
  private @Nullable Call joinInDoubt;

  private @Nullable String leaseKey;
  private @Nullable DeleteWatch predecessor;

  /**
   * A time no later than the moment at which the last request that set the lease's expiry was sent.
   */
  private long sentNanos;

  private boolean hasJoined;

  /**
   * The position of this contender among the waiters. If the contender is first, the revision is
   * its fencing token. Otherwise the list has the lease to wait for, if there is such a lease.
   */
  private record Place(boolean isFirst, long revision, List<VarveEntry> ahead) {}

  LockContender(ConditionalCalls calls, VarveLock lock, Duration lease, String owner) {
    this.calls = calls;
    this.lock = lock;
    this.lease = lease;
    this.value = calls.transport().uniqueId() + ' ' + owner;
  }

  static String ownerOf(String value) {
    return value.substring(value.indexOf(' ') + 1);
  }

  static long tokenOf(VarveEntry holder) {
    Matcher stated = TOKEN.matcher(holder.value().contentType());
    return stated.find() ? Long.parseLong(stated.group(1)) : holder.revision();
  }

  /** Waits for the lock. With a timeout of 0, the contender does not join the queue of waiters. */
  Optional<HeldLock> acquire(long timeoutNanos) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    HeldLock held = null;
    try {
      held = contend(timeoutNanos);
      return Optional.ofNullable(held);
    } finally {
      if (predecessor != null) {
        predecessor.close();
      }
      if (held == null && (leaseKey != null || joinInDoubt != null)) {
        boolean unused = calls.cleanUp(lease, this::release);
      }
    }
  }

  private @Nullable HeldLock contend(long timeoutNanos) throws InterruptedException {
    long startNanos = calls.nanoTime();
    boolean mayRefresh = true;
    while (true) {
      try {
        Place place = leaseKey == null ? join(timeoutNanos > 0) : claim(leaseKey);
        if (place.isFirst() && leaseKey != null) {
          // After retries or a pause, too little of the lease may be left to renew it in time.
          if (!mayRefresh || calls.nanoTime() - sentNanos < lease.toNanos() / 2) {
            Lease renewed =
                Lease.start(calls, leaseKey, value, lease, sentNanos, extension(place.revision()));
            return new HeldLock(
                lock.name(), place.revision(), renewed, fence(), calls, this::release);
          }
          mayRefresh = false;
        } else if (!place.ahead().isEmpty() && !await(place, leftNanos(startNanos, timeoutNanos))) {
          return null;
        }
      } catch (VarveException e) {
        if ((!hasJoined || timeoutNanos == 0) && !Thread.currentThread().isInterrupted()) {
          throw e;
        }
        calls.pause(lease, e, leftNanos(startNanos, timeoutNanos));
        if (leftNanos(startNanos, timeoutNanos) <= 0) {
          return null;
        }
      }
    }
  }

  private long leftNanos(long startNanos, long timeoutNanos) {
    return timeoutNanos - (calls.nanoTime() - startNanos);
  }

  /**
   * Takes the lock if it is free. Otherwise joins the queue of waiters, if {@code waits} is true.
   */
  private Place join(boolean waits) {
    Call call = joinInDoubt;
    if (call == null) {
      Scan leases = Scan.prefix(lock.leasePrefix());
      VarveOperation append =
          VarveOperation.append(lock.leasePrefix(), VarveValue.text(value).expiringAfter(lease));
      ConditionalTransaction take =
          ConditionalTransaction.when(VarveCondition.count(leases, EQ, 0))
              .then(VarveOperation.put(lock.holderKey(), holderValue()), append);
      call =
          calls.keyed(waits ? take.otherwise(last(leases), append) : take.otherwise(last(leases)));
      sentNanos = calls.nanoTime();
    }
    try {
      return joined(calls.send(call));
    } catch (UnknownOutcomeException e) {
      // After its client id has expired, repeating the request cannot reveal the outcome. Any lease
      // that the request created expires by itself.
      joinInDoubt = e.code().equals(Problem.CLIENT_EXPIRED) ? null : call;
      throw e;
    }
  }

  private Place joined(ConditionalTransactionResult result) {
    joinInDoubt = null;
    hasJoined = true;
    leaseKey = result.results().list().size() > 1 ? result.results().appended(1) : null;
    return place(result);
  }

  /** Renews the lease, and takes the lock if no other lease is ahead of this lease. */
  private Place claim(String key) {
    Scan ahead = Scan.range(lock.leasePrefix(), key);
    VarveOperation renew = VarveOperation.touch(key, lease);
    sentNanos = calls.nanoTime();
    ConditionalTransactionResult result =
        calls.claim(
            ConditionalTransaction.when(
                    VarveCondition.value(key, EQ, value), VarveCondition.count(ahead, EQ, 0))
                .then(VarveOperation.put(lock.holderKey(), holderValue()), renew)
                .otherwise(last(ahead), renew),
            claimTimeout());
    Place place = place(result);
    if (place.isFirst() || (result.results().touched(1) && !place.ahead().isEmpty())) {
      return place;
    }
    leaseKey = null;
    return new Place(false, result.revision(), List.of());
  }

  /** Returns a timeout that leaves time for another renewal if a connection has fallen silent. */
  private Duration claimTimeout() {
    Duration share =
        Collections.max(List.of(lease, Lease.DEFAULT_DURATION)).dividedBy(Lease.RENEWALS_PER_LEASE);
    return Collections.min(List.of(share, calls.transport().requestTimeout()));
  }

  private static VarveOperation last(Scan range) {
    return VarveOperation.scan(range.reversed().pageSize(1));
  }

  private static Place place(ConditionalTransactionResult result) {
    List<VarveEntry> ahead = result.succeeded() ? List.of() : result.results().entries(0);
    return new Place(result.succeeded(), result.revision(), ahead);
  }

  /**
   * Waits until the lease ahead has been deleted or a renewal is due. Returns false if the timeout
   * passes first.
   */
  private boolean await(Place place, long leftNanos) throws InterruptedException {
    if (leftNanos <= 0) {
      return false;
    }
    String key = place.ahead().get(0).key().text();
    if (predecessor == null || !predecessor.isWaitingFor(key)) {
      if (predecessor != null) {
        predecessor.close();
      }
      predecessor = DeleteWatch.start(calls.transport(), key, place.revision());
    }
    long renewalNanos = lease.toNanos() / Lease.RENEWALS_PER_LEASE - (calls.nanoTime() - sentNanos);
    return predecessor.await(Math.min(leftNanos, renewalNanos)) || renewalNanos < leftNanos;
  }

  /** Returns the value of the holder key, which expires much later than the lease. */
  private VarveValue holderValue() {
    return VarveValue.text(value)
        .expiringAfter(lease.plus(Lease.EXTENSION_INTERVAL.multipliedBy(2)));
  }

  /**
   * Returns the operation that rewrites the holder key. The operation stores the fencing token in
   * the content type, because the revision of the key no longer equals the token afterwards.
   */
  private VarveOperation extension(long token) {
    return VarveOperation.put(lock.holderKey(), holderValue().as("text/plain;token=" + token));
  }

  private VarveCondition.OfValue fence() {
    return new VarveCondition.OfValue(VarveKey.of(lock.holderKey()), EQ, VarveValue.text(value));
  }

  /** Deletes the keys of this contender, and returns whether it was the holder. Idempotent. */
  private boolean release(Duration timeout) {
    if (joinInDoubt != null) {
      // Repeating the join request returns the lease key, whether or not the first attempt reached
      // the server.
      Place unused = joined(calls.attempt(joinInDoubt, timeout));
    }
    if (leaseKey == null) {
      return false;
    }
    VarveOperation leave = VarveOperation.delete(leaseKey);
    return calls
        .attempt(
            ConditionalTransaction.when(fence())
                .then(VarveOperation.delete(lock.holderKey()), leave)
                .otherwise(leave),
            timeout)
        .succeeded();
  }
}
