package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends the conditional transactions of locks and queues. Thread-safe. */
final class ConditionalCalls {
  private static final String PATH = "/v1/txn";
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);
  private static final int PAUSES_PER_LEASE = 30;

  /**
   * Matches the names that are not allowed, because their keys would be mixed with the keys of
   * another lock or queue.
   */
  private static final Pattern RESERVED =
      Pattern.compile("/_(leases|jobs|claims|deliveries|dead|errors)(/|$)");

  private final HttpTransport transport;

  ConditionalCalls(HttpTransport transport) {
    this.transport = transport;
  }

  /**
   * Returns {@code name} if it is a valid name for a lock or a queue, and throws {@link
   * IllegalArgumentException} otherwise.
   */
  static String checkedName(String name) {
    if (name.isEmpty() || RESERVED.matcher(name).find()) {
      throw new IllegalArgumentException(
          "Invalid name \""
              + name
              + "\". It must not be empty, or have a segment _leases, _jobs, _claims,"
              + " _deliveries, _dead or _errors.");
    }
    return name;
  }

  HttpTransport transport() {
    return transport;
  }

  EntryReader reader() {
    return new HttpEntryReader(transport, transport::send, "/v1", null);
  }

  /**
   * Returns the time at which {@code key} was written at {@code revision}, or null if that version
   * has been pruned.
   */
  @Nullable Instant timeOf(VarveKey key, long revision) {
    RequestPaths.Query query =
        new RequestPaths.Query()
            .add("encoding", "base64url")
            .addKey("key", key)
            .add("limit", 1)
            .add("before", revision + 1);
    return transport
        .send(Call.read("/v1/history" + query))
        .read(ResponseJson::history)
        .versions()
        .stream()
        .filter(version -> version.revision() == revision)
        .map(VarveVersion::time)
        .findFirst()
        .orElse(null);
  }

  long nanoTime() {
    return transport.runtime().nanoTime().getAsLong();
  }

  /** Creates the request for a transaction that the server runs once, however often it is sent. */
  Call keyed(ConditionalTransaction transaction) {
    return Call.write("POST", PATH).json(RequestJson.of(transaction));
  }

  /** Runs a transaction that writes nothing, with the retries of the client. */
  ConditionalTransactionResult read(ConditionalTransaction transaction) {
    return send(Call.of("POST", PATH, Call.Kind.SAFE).json(RequestJson.of(transaction)));
  }

  /** Sends a request with the retries of the client. */
  ConditionalTransactionResult send(Call call) {
    return result(transport.send(call));
  }

  /**
   * Makes one attempt at a transaction. The request has no call id, because the transaction is safe
   * for the caller to repeat.
   */
  ConditionalTransactionResult attempt(ConditionalTransaction transaction, Duration timeout) {
    return attempt(unnumbered(transaction), timeout);
  }

  /** Makes one attempt at a request. */
  ConditionalTransactionResult attempt(Call call, Duration timeout) {
    return result(transport.send(call.once(), timeout));
  }

  /** Makes one attempt to claim a lock or a job. A claim that is given up is fenced. */
  ConditionalTransactionResult claim(ConditionalTransaction claim, Duration timeout) {
    return attempt(transport.withFenceKey(unnumbered(claim)), timeout);
  }

  /** Makes one attempt at a transaction that only renews a lease. */
  ConditionalTransactionResult renew(ConditionalTransaction renewal, Duration timeout) {
    return result(transport.sendRenewal(unnumbered(renewal), timeout));
  }

  private static Call unnumbered(ConditionalTransaction transaction) {
    return Call.of("POST", PATH, Call.Kind.ONCE).json(RequestJson.of(transaction));
  }

  private static ConditionalTransactionResult result(Response response) {
    return response.read(result -> ResponseJson.oneShot(result, response.storeId()));
  }

  /**
   * Returns how long to wait after a failed attempt, in nanoseconds. The pause is a small fraction
   * of the lease, unless the server asks for a longer pause.
   */
  static long pauseNanos(Duration lease, VarveException failure) {
    if (SilentNodeException.hasCaused(failure)) {
      return 0; // another node is known to respond
    }
    long pauseNanos = Math.min(lease.toNanos() / PAUSES_PER_LEASE, LONGEST_PAUSE.toNanos());
    return Math.max(pauseNanos, failure.retryAfter().toNanos());
  }

  /**
   * Waits until another attempt is due, but no longer than {@code leftNanos}.
   *
   * @throws VarveException the given {@code failure}, if the failure is permanent
   */
  void pause(Duration lease, VarveException failure, long leftNanos) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (!failure.isTransient()) {
      throw failure;
    }
    long nanos = Math.min(pauseNanos(lease, failure), Math.max(leftNanos, 0));
    transport.runtime().sleeper().sleep(Duration.ofNanos(nanos));
  }

  /**
   * Releases a lease, and never throws. The first attempt runs in the calling thread, even if that
   * thread is interrupted. If the attempt fails, a background thread retries until the lease would
   * have expired.
   *
   * @param release makes one attempt with the given timeout; must be idempotent
   * @return the result of the first attempt, or true if the first attempt failed
   */
  boolean cleanUp(Duration lease, Predicate<Duration> release) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return release.test(CLEANUP_TIMEOUT);
    } catch (VarveException e) {
      BackgroundThreads.start("varve-release", () -> retry(lease, release, e));
      return true;
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void retry(Duration lease, Predicate<Duration> release, VarveException first) {
    long startNanos = nanoTime();
    VarveException failure = first;
    while (failure.isTransient() && nanoTime() - startNanos < lease.toNanos()) {
      try {
        pause(lease, failure, lease.toNanos());
        boolean unused = release.test(CLEANUP_TIMEOUT);
        return;
      } catch (VarveException e) {
        failure = e;
      } catch (InterruptedException e) {
        return;
      }
    }
  }
}
