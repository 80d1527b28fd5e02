package io.varve.client.lock;

import io.varve.client.VarveException;
import io.varve.client.internal.Internal;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.TransportFailures;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.ResponseJson;
import io.varve.client.internal.lease.CoordinationCalls;
import io.varve.client.internal.lease.Lease;
import io.varve.client.internal.lease.LeaseWait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock with a lease and fencing tokens. Waiters acquire the lock in the order of
 * their arrival. Instances are immutable and thread-safe.
 *
 * <pre>{@code
 * try (HeldLock held = varve.lock("locks/report").acquire()) {
 *   varve.run(ConditionalTransaction.when(held.fence()).then(VarveOperation.put("report", text)));
 * }
 * }</pre>
 *
 * <p>The lock is not reentrant, so a thread that tries to acquire the lock a second time blocks
 * itself. The caller needs the right to write a key with the name of the lock.
 */
public final class VarveLock {

  /** The default duration of a lock's lease, which is 15 seconds. */
  public static final Duration DEFAULT_LEASE = Lease.DEFAULT_DURATION;

  private final CoordinationCalls calls;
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

  /**
   * Is not part of the API.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public VarveLock(CoordinationCalls calls, String name) {
    this(calls, CoordinationCalls.checkedName(name), DEFAULT_LEASE, null);
  }

  private VarveLock(CoordinationCalls calls, String name, Duration lease, @Nullable String owner) {
    this.calls = calls;
    this.name = name;
    this.lease = lease;
    this.owner = owner;
  }

  /**
   * Returns a copy of this lock with the given lease duration. The lease determines how long a
   * holder that has crashed keeps other clients from acquiring the lock. A running holder keeps the
   * lock through a server outage of up to half the lease.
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

  /**
   * Implements {@link io.varve.client.VarveClient#locks}.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public static Map<String, LockStatus> list(CoordinationCalls calls, String prefix) {
    return calls.byName("locks", "prefix", prefix, LockStatus::of);
  }

  /** Returns the name of the lock. */
  public String name() {
    return name;
  }

  /**
   * Acquires the lock, and waits for as long as necessary. After the caller has joined the queue of
   * waiters, the wait continues through restarts and outages of the server. After a restart or a
   * failover, the waiters line up anew.
   *
   * @throws InterruptedException if the thread is interrupted, which also removes the caller from
   *     the queue of waiters
   * @throws VarveException if the first request fails, if the server refuses a request, or if the
   *     client is closed
   */
  public HeldLock acquire() throws InterruptedException {
    return await(Long.MAX_VALUE).orElseThrow();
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
      return await(0);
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
    return await(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
  }

  /**
   * Reads the current holder from the server. The result is empty if the lock is free, or is being
   * handed over to a waiter.
   */
  public Optional<Holder> holder() {
    return Optional.ofNullable(status().holder());
  }

  /**
   * Reads the current holder and up to 1,000 waiters from the server.
   *
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public LockStatus status() {
    return calls
        .byName("locks", "name", name, LockStatus::of)
        .getOrDefault(name, new LockStatus(null, null, null, List.of()));
  }

  /**
   * Takes the lock away from the holder of a token, such as a dead process with a long lease. The
   * holder's fenced writes fail at once. But a live holder notices only at its next renewal, so it
   * may run beside the next holder until then.
   *
   * @return false if the lock is not held with this token
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public boolean revoke(long token) {
    JsonBody body = JsonBody.of("lock", name).and("token", token);
    return calls
        .transport()
        .send(Call.of("POST", "/v1/locks/release", Call.Kind.SAFE).json(body))
        .read(json -> ResponseJson.isTrue(json, "released"));
  }

  /**
   * Starts a leader election that is based on this lock. The returned candidate competes for the
   * lock in the background, and runs {@code task} each time it acquires the lock. To find the
   * current leader, call {@link #holder}.
   */
  public LeaderElection elect(LeaderElection.Task task) {
    return new LeaderElection(this, calls.transport(), task);
  }

  private Optional<HeldLock> await(long timeoutNanos) throws InterruptedException {
    return new LeaseWait(calls, LeaseWait.Kind.LOCK, name, lease)
        .await(JsonBody.of("owner", owner == null ? ThisProcess.NAME : owner), timeoutNanos)
        .map(grant -> new HeldLock(calls, name, lease, grant));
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
