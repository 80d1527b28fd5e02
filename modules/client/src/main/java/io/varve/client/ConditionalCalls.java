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

  /** The keys of such a name would lie among those of another lock or queue. */
  private static final Pattern RESERVED =
      Pattern.compile("/_(leases|jobs|claims|deliveries|dead|errors)(/|$)");

  private final HttpTransport transport;

  ConditionalCalls(HttpTransport transport) {
    this.transport = transport;
  }

  /** Returns the name of a lock or a queue, if it is valid. */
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

  /** Returns when a key was written at {@code revision}; null if that version is pruned. */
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

  /** Makes one attempt at a transaction. It needs no call id, since the caller can repeat it. */
  ConditionalTransactionResult attempt(ConditionalTransaction transaction, Duration timeout) {
    return attempt(
        Call.of("POST", PATH, Call.Kind.ONCE).json(RequestJson.of(transaction)), timeout);
  }

  /** Makes one attempt at a request. */
  ConditionalTransactionResult attempt(Call call, Duration timeout) {
    return result(transport.send(call.once(), timeout));
  }

  private static ConditionalTransactionResult result(Response response) {
    return response.read(result -> ResponseJson.oneShot(result, response.storeId()));
  }

  /** Returns the pause after a failed attempt, which is short beside the lease. */
  static long pauseNanos(Duration lease, VarveException failure) {
    long pauseNanos = Math.min(lease.toNanos() / PAUSES_PER_LEASE, LONGEST_PAUSE.toNanos());
    return Math.max(pauseNanos, failure.retryAfter().toNanos());
  }

  /**
   * Waits until another attempt is due, at most {@code leftNanos}.
   *
   * @throws VarveException {@code failure}, if waiting cannot help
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
   * Gives up a lease: tries once, even in an interrupted thread, and then in the background until
   * the lease has expired anyway. Throws nothing.
   *
   * @param release makes one attempt with the given timeout; it must be idempotent
   * @return the result of the first attempt; true if that failed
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
