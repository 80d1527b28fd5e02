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
 * A distributed lock with a lease and fencing tokens. Waiters get it in the order of their arrival,
 * and each one watches only the waiter before it. Immutable; any number of threads may share one.
 *
 * <pre>{@code
 * try (HeldLock held = varve.lock("locks/report").acquire()) {
 *   varve.run(ConditionalTransaction.when(held.fence()).then(VarveOperation.put("report", text)));
 * }
 * }</pre>
 *
 * <p>The lock is not reentrant: a thread that acquires it twice waits for itself. Its keys are
 * below its name and a slash, so the caller must be allowed to read and write there.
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

  /** The lease of a lock that was given no other: 15 s. */
  public static final Duration DEFAULT_LEASE = Lease.DEFAULT_DURATION;

  private static final int MAX_LISTED_WAITERS = 1_000;

  private final ConditionalCalls calls;
  private final String name;
  private final Duration lease;

  /** Null for the default, which is looked up only when it is needed. */
  private final @Nullable String owner;

  /**
   * The current holder of a lock.
   *
   * @param owner its {@linkplain VarveLock#owner(String) name}
   * @param token its fencing token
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
   * Returns a copy with another lease: how long a holder or a waiter that has died blocks the
   * others. A holder outlasts an outage of up to half of it.
   *
   * @throws IllegalArgumentException if it is shorter than a second, or longer than a year
   */
  public VarveLock lease(Duration newLease) {
    return new VarveLock(calls, name, Lease.checked(newLease), owner);
  }

  /**
   * Returns a copy whose holder shows this name in {@link #holder}, such as its address. It need
   * not be unique. The default is the name of the host and the id of the process.
   */
  public VarveLock owner(String newOwner) {
    return new VarveLock(calls, name, lease, newOwner);
  }

  /** Returns the name of the lock. */
  public String name() {
    return name;
  }

  /**
   * Waits for the lock. Once the caller is in the queue, it outlasts restarts and outages of the
   * server. An interrupt takes it out of the queue.
   *
   * @throws VarveException if the first request fails, the server refuses, or the client is closed
   */
  public HeldLock acquire() throws InterruptedException {
    return contender().acquire(Long.MAX_VALUE).orElseThrow();
  }

  /**
   * Takes the lock if it has no holder and no waiter. Works in an interrupted thread too.
   *
   * @throws VarveException if the server refuses, or cannot be reached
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
   * Waits for the lock as {@link #acquire} does, but at most for {@code timeout}. A request that is
   * running then is completed first.
   */
  public Optional<HeldLock> tryAcquire(Duration timeout) throws InterruptedException {
    return contender().acquire(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
  }

  /** Reads the current holder; empty if the lock is free, or is passing to a waiter. */
  public Optional<Holder> holder() {
    return holderIn(read(1));
  }

  /**
   * Reads the holder and up to 1,000 waiters.
   *
   * @throws VarveException if the server refuses, or cannot be reached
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
   * Campaigns for the lock in the background, and runs {@code task} whenever this candidate holds
   * it. {@link #holder} names the leader.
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

  /** Holds the default owner. */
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
