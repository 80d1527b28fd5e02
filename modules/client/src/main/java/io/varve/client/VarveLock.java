package io.varve.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock with a lease and fencing tokens. Waiters acquire the lock in the order of
 * their arrival, and each waiter watches only the waiter directly ahead of it. Instances are
 * immutable and thread-safe.
 *
 * <pre>{@code
 * try (HeldLock held = varve.lock("locks/report").acquire()) {
 *   varve.run(ConditionalTransaction.when(held.fence()).then(VarveOperation.put("report", text)));
 * }
 * }</pre>
 *
 * <p>The lock is not reentrant, so a thread that tries to acquire the lock a second time blocks
 * itself. The lock stores its state in keys with the prefix {@code NAME/}, where {@code NAME} is
 * the name of the lock. The caller needs read and write access to that prefix.
 */
public final class VarveLock {
  /*
   * Each contender appends a key with an expiry to NAME/_leases/. Generated keys sort in commit
   * order, so a key that is first stays first. Its owner then writes NAME/_holder, and the revision
   * of that write is the fencing token. Fences compare the holder key and not the lease, because a
   * transaction that had read the lease would conflict with each renewal. For the same reason,
   * the holder key has a long expiry of its own, which is rarely extended.
   *
   * docs/reference/locks-and-queues.md describes this layout, and the examples for Python and Node.js use it.
   */

  /** The default duration of a lock's lease, which is 15 seconds. */
  public static final Duration DEFAULT_LEASE = Lease.DEFAULT_DURATION;

  private static final int MAX_LISTED_WAITERS = 1_000;

  private final ConditionalCalls calls;
  private final String name;
  private final Duration lease;

  /**
   * The name of the owner, or null for the default name, which is looked up only when it is needed.
   */
  private final @Nullable String owner;

  /**
   * The current holder of a lock.
   *
   * @param owner the {@linkplain VarveLock#owner(String) owner name} of the holder
   * @param token the fencing token of the holder
   */
  public record Holder(String owner, long token) {}

  VarveLock(HttpTransport transport, String name) {
    this(new ConditionalCalls(transport), ConditionalCalls.checkedName(name), DEFAULT_LEASE, null);
  }

  private VarveLock(ConditionalCalls calls, String name, Duration lease, @Nullable String owner) {
    this.calls = calls;
    this.name = name;
    this.lease = lease;
    this.owner = owner;
  }

  /**
   * Returns a copy of this lock with the given lease duration. The lease determines how long a
   * holder or a waiter that has crashed keeps other clients from acquiring the lock. A running
   * holder keeps the lock through a server outage of up to half the lease.
   *
   * @throws IllegalArgumentException if the lease is shorter than 1 second, or longer than 365 days
   */
  public VarveLock lease(Duration newLease) {
    return new VarveLock(calls, name, Lease.checked(newLease), owner);
  }

  /**
   * Returns a copy of this lock with an owner name, such as the address of this process. Other
   * clients see the name in {@link #holder} while this process holds the lock. The name does not
   * need to be unique. The default consists of the host name and the process id.
   */
  public VarveLock owner(String newOwner) {
    return new VarveLock(calls, name, lease, newOwner);
  }

  /** Returns the name of the lock. */
  public String name() {
    return name;
  }

  /**
   * Acquires the lock, and waits for as long as necessary. After the caller has joined the queue of
   * waiters, the wait continues through restarts and outages of the server.
   *
   * @throws InterruptedException if the thread is interrupted, which also removes the caller from
   *     the queue of waiters
   * @throws VarveException if the first request fails, if the server refuses a request, or if the
   *     client is closed
   */
  public HeldLock acquire() throws InterruptedException {
    return contender().acquire(Long.MAX_VALUE).orElseThrow();
  }

  /**
   * Acquires the lock if it has no holder and no waiter, and otherwise returns an empty result
   * without waiting. This method also works in an interrupted thread.
   *
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public Optional<HeldLock> tryAcquire() {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return contender().acquire(0);
    } catch (InterruptedException e) {
      wasInterrupted = true;
      throw TransportFailures.interrupted("The attempt at lock " + name, e);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Waits for the lock like {@link #acquire}, but returns an empty result after {@code timeout}. If
   * a request is in progress when the timeout passes, this method waits for that request to
   * complete.
   */
  public Optional<HeldLock> tryAcquire(Duration timeout) throws InterruptedException {
    return contender().acquire(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
  }

  /**
   * Reads the current holder from the server. The result is empty if the lock is free, or is being
   * handed over to a waiter.
   */
  public Optional<Holder> holder() {
    return holderIn(read(1));
  }

  /**
   * Reads the current holder and up to 1,000 waiters from the server.
   *
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public LockStatus status() {
    OperationResults state = read(MAX_LISTED_WAITERS + 1);
    List<VarveEntry> leases = state.entries(1);
    List<String> owners = leases.stream().map(each -> LockContender.ownerOf(each.text())).toList();
    return holderIn(state)
        .map(
            holder ->
                new LockStatus(
                    holder,
                    calls.timeOf(VarveKey.of(holderKey()), holder.token()),
                    leases.get(0).value().expiresAt().orElse(null),
                    owners.subList(1, owners.size())))
        .orElseGet(() -> new LockStatus(null, null, null, owners));
  }

  private OperationResults read(int leases) {
    return calls
        .read(
            ConditionalTransaction.of(
                VarveOperation.get(holderKey()),
                VarveOperation.scan(Scan.prefix(leasePrefix()).pageSize(leases))))
        .results();
  }

  private static Optional<Holder> holderIn(OperationResults state) {
    List<String> first = state.entries(1).stream().limit(1).map(VarveEntry::text).toList();
    return state
        .entry(0)
        .filter(holder -> first.contains(holder.text()))
        .map(
            holder ->
                new Holder(LockContender.ownerOf(holder.text()), LockContender.tokenOf(holder)));
  }

  /**
   * Starts a leader election that is based on this lock. The returned candidate competes for the
   * lock in the background, and runs {@code task} each time it acquires the lock. To find the
   * current leader, call {@link #holder}.
   */
  public LeaderElection elect(LeaderElection.Task task) {
    return LeaderElection.start(this, calls.transport(), task);
  }

  String holderKey() {
    return name + "/_holder";
  }

  String leasePrefix() {
    return name + "/_leases/";
  }

  private LockContender contender() {
    return new LockContender(calls, this, lease, owner == null ? ThisProcess.NAME : owner);
  }

  /** Computes the default owner name on first use. */
  private static final class ThisProcess {
    static final String NAME = host() + " pid " + ProcessHandle.current().pid();

    private static String host() {
      try {
        return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip(); // needs no DNS
      } catch (IOException notLinux) {
        try {
          return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
          return "localhost";
        }
      }
    }
  }
}
