package io.varve.client.internal.lease;

import io.varve.client.FailureKind;
import io.varve.client.UnauthenticatedException;
import io.varve.client.VarveException;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.json.JsonBody;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One wait for a lock or a job. All its requests have one id, so the server keeps their place in
 * line, and repeats a grant whose response was lost. One thread waits, and any thread may withdraw.
 */
public final class LeaseWait {

  /**
   * The wait of one request. A connection that has fallen silent is noticed only after that time.
   */
  private static final Duration POLL = Duration.ofSeconds(10);

  private final CoordinationCalls calls;
  private final Kind kind;
  private final JsonBody identity;
  private final Duration lease;

  /** Whether the server may keep a place or a lease for this wait. */
  private boolean mayRemain;

  private volatile boolean isWithdrawn;

  /** What is awaited. */
  public enum Kind {
    LOCK("lock", "acquire", "/token"),
    JOB("queue", "claim", "/jobs");

    private final String noun;
    private final String verb;
    private final String grantPointer;

    Kind(String noun, String verb, String grantPointer) {
      this.noun = noun;
      this.verb = verb;
      this.grantPointer = grantPointer;
    }

    private String path(String call) {
      return "/v1/" + noun + "s/" + call;
    }
  }

  /** A token, a job or a list of jobs, whose lease began no earlier than {@code startNanos}. */
  public record Grant(JsonNode json, long startNanos) {}

  public LeaseWait(CoordinationCalls calls, Kind kind, String name, Duration lease) {
    this.calls = calls;
    this.kind = kind;
    this.identity = JsonBody.of(kind.noun, name).and("requestId", calls.transport().uniqueId());
    this.lease = lease;
  }

  /**
   * Waits through outages, and returns an empty result after the timeout or a withdrawal. Only the
   * first request for a lock gives up when the retries of the client end.
   *
   * @param fields further fields of each request
   */
  public Optional<Grant> await(JsonBody fields, long timeoutNanos) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    Grant grant = null;
    try {
      fields.setAll(identity);
      grant = repeat(fields.and("lease", lease), timeoutNanos);
      return Optional.ofNullable(grant);
    } finally {
      if (grant == null && mayRemain) {
        withdraw();
      }
    }
  }

  private @Nullable Grant repeat(JsonBody body, long timeoutNanos) throws InterruptedException {
    long startNanos = calls.nanoTime();
    LongSupplier leftNanos = () -> Math.max(0, timeoutNanos - (calls.nanoTime() - startNanos));
    boolean mustRespond = kind == Kind.LOCK;
    boolean wasUnauthenticated = false;
    do {
      try {
        // The first request for a lock only takes a place, to learn whether the server responds.
        long waitNanos = Math.min(leftNanos.getAsLong(), mustRespond ? 1 : POLL.toNanos());
        Grant grant = send(body, Duration.ofNanos(waitNanos), mustRespond);
        if (grant != null && calls.nanoTime() - grant.startNanos() > lease.toNanos() / 2) {
          mayRemain = true;
          grant = send(body, Duration.ZERO, mustRespond); // starts the lease anew
        }
        if (grant != null) {
          return grant;
        }
        mustRespond = false;
        wasUnauthenticated = false;
      } catch (VarveException e) {
        // A token can end during a wait, and the next request has the renewed token.
        if (e instanceof UnauthenticatedException
            && !mustRespond
            && !wasUnauthenticated
            && leftNanos.getAsLong() > 0) {
          wasUnauthenticated = true;
          continue;
        }
        mayRemain |=
            mustRespond
                || e.failureKind() == FailureKind.UNKNOWN
                || Thread.currentThread().isInterrupted();
        if ((mustRespond || calls.transport().isClosed())
            && !Thread.currentThread().isInterrupted()) {
          throw e;
        }
        calls.pause(lease, e, leftNanos.getAsLong());
      }
    } while (!isWithdrawn && leftNanos.getAsLong() > 0);
    return null;
  }

  private @Nullable Grant send(JsonBody body, Duration wait, boolean retries) {
    mayRemain |= kind == Kind.LOCK && !wait.isZero();
    Call call =
        Call.of("POST", kind.path(kind.verb), retries ? Call.Kind.SAFE : Call.Kind.ONCE)
            .json(body.and("maxWait", wait));
    Duration timeout = calls.transport().requestTimeout();
    if (kind == Kind.LOCK && timeout.compareTo(POLL) > 0) {
      timeout = POLL; // a job may be large, but a token is not
    }
    long sentNanos = calls.nanoTime();
    Response response = calls.transport().send(call, wait.plus(timeout));
    return response.<@Nullable Grant>read(json -> grantIn(json, sentNanos));
  }

  private @Nullable Grant grantIn(JsonNode response, long sentNanos) {
    JsonNode granted = response.at(kind.grantPointer);
    if (!granted.isNumber() && granted.isEmpty()) {
      return null;
    }
    long waitedMs = response.required("waitedMs").longValue();
    return new Grant(granted, sentNanos + TimeUnit.MILLISECONDS.toNanos(waitedMs));
  }

  /** Ends the wait on the server, and gives back what it has got. Never throws. */
  public void withdraw() {
    isWithdrawn = true;
    calls.cleanUp(lease, kind.path("release"), () -> identity);
  }
}
