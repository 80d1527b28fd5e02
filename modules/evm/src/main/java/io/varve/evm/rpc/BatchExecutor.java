package io.varve.evm.rpc;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the calls of one request in their order. Used by one thread at a time. */
final class BatchExecutor {
  /*
   * Consecutive calls with the same kind of work run in one step, so that a batch pays for few hand-overs
   * to a pool. A step ends after a time slice, so that requests take turns there.
   *
   * Consecutive transactions are all submitted before the first is awaited, so they share syncs.
   * They are awaited on the thread of the request, before any other call, which thus sees them.
   *
   * Once a call has run, nothing may fail the request as a whole: its client would conclude that
   * nothing was done. From then on, each failure is the error of a call.
   */

  private static final Logger log = LoggerFactory.getLogger(BatchExecutor.class);

  private static final long SLICE_NANOS = Duration.ofMillis(20).toNanos();

  /** A batch with more lookups than this number is treated as a scan. */
  private static final int MAX_LOOKUPS = 16;

  private final List<RpcCall> calls;
  private final RpcRequestContext host;
  private final @Nullable Subscriptions subscriptions;
  private final Semaphore devPermit;
  private final RpcListener listener;
  private final LongSupplier nanoTime;
  private final Duration timeout;
  private final long deadlineNanos;
  private final RpcResponseWriter json;

  /**
   * The response of each call that has run. The response for a transaction is provisional until the
   * transaction is confirmed as durable.
   */
  private final List<byte[]> responses = new ArrayList<>();

  private final List<Unconfirmed> unconfirmed = new ArrayList<>();

  /** A transaction that is not known to be durable, with the index of its call. */
  private record Unconfirmed(int index, RpcMethod.Submitted transaction, long beganNanos) {}

  /**
   * The parts that all requests share. {@code devPermit} has one permit, for {@link
   * MethodKind#DEV}.
   */
  record Shared(
      RpcLimits limits, Semaphore devPermit, LongSupplier nanoTime, RpcListener listener) {}

  BatchExecutor(
      List<RpcCall> calls,
      RpcRequestContext host,
      @Nullable Subscriptions subscriptions,
      Shared shared) {
    this.subscriptions = subscriptions;
    this.calls = calls;
    this.host = host;
    this.devPermit = shared.devPermit();
    this.listener = shared.listener();
    this.nanoTime = shared.nanoTime();
    this.timeout = shared.limits().timeout();
    this.deadlineNanos = nanoTime.getAsLong() + timeout.toNanos();
    this.json = new RpcResponseWriter(host, shared.limits().maxAnswerBytes());
  }

  /** Returns an error for each call, without running any call. */
  List<byte[]> refuse(StoreException reason) {
    refuseRest(RpcException.of(reason, false));
    return wantedResponses();
  }

  /**
   * Runs the calls and returns their responses; notifications get no response. Throws only if no
   * call has run.
   */
  List<byte[]> run() {
    try {
      while (responses.size() < calls.size()) {
        runConsecutiveOfSameKind();
      }
    } catch (RpcException e) {
      refuseRest(e);
    } catch (StoreException e) {
      if (responses.isEmpty()) {
        throw e;
      }
      refuseRest(RpcException.of(e, false));
    }
    return wantedResponses();
  }

  private List<byte[]> wantedResponses() {
    List<byte[]> wanted = new ArrayList<>(calls.size());
    for (int i = 0; i < calls.size(); i++) {
      if (!calls.get(i).id().isMissingNode()) {
        wanted.add(responses.get(i));
      }
    }
    return wanted;
  }

  private void runConsecutiveOfSameKind() {
    MethodKind work = nextWork();
    if (work == MethodKind.DEV) {
      runDevCall();
      return;
    }
    try {
      boolean hasMore = true;
      while (hasMore) {
        hasMore = host.run(work, () -> runStep(work));
      }
    } finally {
      confirm();
    }
  }

  /**
   * Runs a call of a dev chain. Such a call chooses its nonce only after the previous call's
   * transaction is visible.
   */
  private void runDevCall() {
    try {
      if (!devPermit.tryAcquire(deadlineNanos - nanoTime.getAsLong(), TimeUnit.NANOSECONDS)) {
        throw timedOut();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
    try {
      responses.add(host.run(MethodKind.DEV, this::executeNext));
      confirm();
    } finally {
      devPermit.release();
    }
  }

  /** Runs calls for a time slice, and returns whether the next call needs the same kind of work. */
  private boolean runStep(MethodKind work) {
    long beganNanos = nanoTime.getAsLong();
    boolean hasMore;
    do {
      responses.add(executeNext());
      hasMore = responses.size() < calls.size() && nextWork() == work;
    } while (hasMore && nanoTime.getAsLong() - beganNanos < SLICE_NANOS);
    return hasMore;
  }

  private MethodKind nextWork() {
    MethodKind work = calls.get(responses.size()).method().kind();
    return work == MethodKind.LOOKUP && calls.size() > MAX_LOOKUPS ? MethodKind.SCAN : work;
  }

  private byte[] executeNext() {
    long beganNanos = nanoTime.getAsLong();
    if (beganNanos - deadlineNanos > 0) {
      throw timedOut();
    }
    RpcCall call = calls.get(responses.size());
    try {
      Object result =
          call.method().body().apply(new Params(call.params(), host.caller(), subscriptions));
      if (result instanceof RpcMethod.Submitted submitted) {
        unconfirmed.add(new Unconfirmed(responses.size(), submitted, beganNanos));
        return json.result(call.id(), submitted.hash());
      }
      byte[] response =
          result instanceof RpcMethod.Consumed consumed
              ? deliver(call, consumed)
              : json.result(call.id(), result);
      report(call, 0, beganNanos);
      return response;
    } catch (RuntimeException e) {
      return fail(call, RpcException.of(e, call.method().kind().writes()), beganNanos);
    }
  }

  private byte[] deliver(RpcCall call, RpcMethod.Consumed consumed) {
    try {
      return json.result(call.id(), consumed.items());
    } catch (RuntimeException e) {
      consumed.putBack().run();
      throw e;
    }
  }

  /**
   * Waits until the submitted transactions are durable. Stops waiting after the first failure,
   * because each wait may take long.
   */
  private void confirm() {
    boolean hasFailed = false;
    for (Unconfirmed each : unconfirmed) {
      RpcCall call = calls.get(each.index());
      hasFailed = hasFailed || !becomesDurable(each.transaction());
      if (hasFailed) {
        RpcException unknown = RpcException.unknownOutcome(each.transaction().hash());
        responses.set(each.index(), fail(call, unknown, each.beganNanos()));
      } else {
        complete(call, each);
      }
    }
    unconfirmed.clear();
  }

  /**
   * Waits for the result of a call that returns more than the transaction's hash. If the wait
   * fails, the error says that the transaction is stored.
   */
  private void complete(RpcCall call, Unconfirmed durable) {
    Function<Duration, Object> awaitResult = durable.transaction().awaitResult();
    try {
      if (awaitResult != null) {
        Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - nanoTime.getAsLong()));
        responses.set(durable.index(), json.result(call.id(), awaitResult.apply(left)));
      }
      report(call, 0, durable.beganNanos());
    } catch (RuntimeException e) {
      String message =
          "The transaction is stored, but its receipt is not available. "
              + RpcException.of(e, false).getMessage();
      var error = new RpcException(RpcException.NO_RECEIPT, message, durable.transaction().hash());
      responses.set(durable.index(), fail(call, error, durable.beganNanos()));
    }
  }

  private static boolean becomesDurable(RpcMethod.Submitted submitted) {
    try {
      submitted.awaitDurable().run();
      return true;
    } catch (StoreException _) {
      return false; // the store logs its own failures
    } catch (RuntimeException e) {
      log.error(
          "Cannot confirm that a submitted transaction is durable; its client gets an unknown"
              + " outcome",
          e);
      return false;
    }
  }

  private void refuseRest(RpcException reason) {
    for (RpcCall call : calls.subList(responses.size(), calls.size())) {
      responses.add(fail(call, reason, nanoTime.getAsLong()));
    }
  }

  private byte[] fail(RpcCall call, RpcException error, long beganNanos) {
    report(call, error.code(), beganNanos);
    return json.error(call.id(), error);
  }

  private void report(RpcCall call, int errorCode, long beganNanos) {
    listener.completed(call.method().name(), errorCode, nanoTime.getAsLong() - beganNanos);
  }

  private RpcException timedOut() {
    return new RpcException(
        RpcException.LIMIT_EXCEEDED,
        "The request took longer than " + timeout.toMillis() + " ms, so this call was not run.");
  }
}
