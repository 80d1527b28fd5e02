package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.kv.HeapMeter;
import io.varve.etcd.kv.RequestContext;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.node.Backend;
import io.varve.etcd.node.Node;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One call, from its start to its last response. Used by one thread, except for {@link #wake}. */
final class Call implements RequestContext {
  /** How often a call that waits checks whether it must end. */
  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

  /** How long a call without valid credentials may take to send its request. */
  private static final long UNAUTHENTICATED_NANOS = Duration.ofSeconds(10).toNanos();

  private final Method method;
  private final Exchange exchange;
  private final Backend backend;
  private final BooleanSupplier isStopping;
  private final HeapMeter heap;
  private final long startedNanos = System.nanoTime();
  private @Nullable Caller caller;

  Call(
      Method method,
      Exchange exchange,
      Backend backend,
      BooleanSupplier isStopping,
      long maxHeapBytes) {
    this.method = method;
    this.exchange = exchange;
    this.backend = backend;
    this.isStopping = isStopping;
    this.heap = new HeapMeter(exchange.allocation(), maxHeapBytes);
  }

  Method method() {
    return method;
  }

  Exchange exchange() {
    return exchange;
  }

  /** Authenticates the caller again. */
  Caller authenticate() {
    try {
      caller = backend.authenticate(exchange.credentials(), method.fullName());
    } catch (EtcdException e) {
      exchange.setCaller(null);
      throw e;
    }
    exchange.setCaller(caller.id());
    return caller;
  }

  @Override
  public Caller caller() {
    return caller == null ? authenticate() : caller;
  }

  @Override
  public HeapMeter heap() {
    return heap;
  }

  @Override
  public ResponseHeader header(long revision) {
    Node node = backend.node();
    return ResponseHeader.newBuilder()
        .setClusterId(node.clusterId())
        .setMemberId(node.memberId())
        .setRevision(revision)
        .setRaftTerm(node.term())
        .build();
  }

  /**
   * Throws if the client has disconnected, the service is stopping, the call requires a leader and
   * there is none, or the caller has lost a permission.
   */
  @Override
  public void requireLive() {
    if (exchange.isCanceled()) {
      throw EtcdError.CANCELED.exception();
    }
    if (isStopping.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw EtcdError.STOPPED.exception();
    }
    if (exchange.requiresLeader() && backend.node().isWithoutLeader()) {
      throw EtcdError.NO_LEADER.exception();
    }
    if (caller != null && !caller.hasKeptRights()) {
      exchange.setCaller(null);
      throw EtcdError.RIGHTS_CHANGED.exception();
    }
  }

  /**
   * Waits up to {@code nanos} for a signal; with 0, only yields to other threads. Also releases the
   * heap of the responses that the client has read. Throws in the same cases as {@link
   * #requireLive}.
   */
  @SuppressWarnings("ThreadPriorityCheck") // a virtual thread keeps its carrier unless it yields
  void await(long nanos) {
    if (nanos > 0) {
      exchange.signal().await(Math.min(nanos, CHECK_NANOS));
    } else {
      Thread.yield();
    }
    if (exchange.isReady()) {
      heap.reset();
    }
    requireLive();
    if (caller != null) {
      exchange.setCaller(caller.id()); // another call of the connection may have been refused
    } else if (exchange.isStranger() || method.isPublic()) {
      if (System.nanoTime() - startedNanos > UNAUTHENTICATED_NANOS) {
        if (!method.isPublic()) {
          var _ = authenticate();
        }
        throw new EtcdException(
            Status.Code.DEADLINE_EXCEEDED, "The request has not arrived in time.");
      }
    } else if (System.nanoTime() - startedNanos > CHECK_NANOS) {
      var _ = authenticate();
    }
  }

  /** Waits briefly before another attempt. A signal does not end this wait, and is not lost. */
  void pause() {
    pause(RETRY_PAUSE);
  }

  void pause(Duration duration) {
    LockSupport.parkNanos(duration.toNanos());
    requireLive();
  }

  void wake() {
    exchange.signal().raise();
  }

  /** Waits until the client has read most of the earlier responses. */
  void awaitReady() {
    if (!exchange.isReady()) {
      while (!exchange.isReady()) {
        exchange.signal().await(CHECK_NANOS);
        requireLive();
      }
      wake(); // the wait may have taken a signal that was meant for the caller of this method
    }
  }

  /**
   * Sends a response of a stream at once. The caller must have reserved heap for the response,
   * unless the response is small.
   */
  void sendNow(Message response) {
    exchange.send(response);
    countSent(response.getSerializedSize());
  }

  /** Sends an encoded response as {@link #sendNow} does. */
  void sendEncoded(ByteString response) {
    exchange.sendEncoded(response);
    countSent(response.size());
  }

  private void countSent(int bytes) {
    if (caller != null) {
      caller.countBytes(bytes);
    }
  }

  /** Sends a response of a stream, after the client has read most of the earlier responses. */
  void send(Message response) {
    awaitReady();
    sendNow(response);
  }
}
