package io.varve.etcd.server;

import com.google.protobuf.Message;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.backend.Backend;
import io.varve.etcd.backend.Caller;
import io.varve.etcd.backend.EtcdError;
import io.varve.etcd.backend.Node;
import io.varve.etcd.kv.HeapMeter;
import io.varve.etcd.kv.RequestContext;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One call, from its start to its last response. Used by one thread, except for {@link #wake}. */
final class Call implements RequestContext {
  /** How often a call that waits checks whether it must end. */
  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

  /** A response of a stream counts against the heap of all requests if it is larger. */
  private static final int SMALL_RESPONSE_BYTES = 32 << 10;

  private final Method method;
  private final Exchange exchange;
  private final Backend backend;
  private final BooleanSupplier isStopping;
  private final HeapMeter heap;
  private @Nullable Caller caller;

  /** The size of the last large response, until the client has read it. */
  private int unreadBytes;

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

  /** Identifies the caller anew. */
  Caller authenticate() {
    caller = backend.authenticate(exchange.credentials(), method.fullName());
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

  /** Throws if the client has left, the service stops, or a required leader is missing. */
  void requireLive() {
    if (exchange.isCanceled()) {
      throw EtcdError.CANCELED.exception();
    }
    if (isStopping.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw EtcdError.STOPPED.exception();
    }
    if (exchange.requiresLeader() && backend.node().isWithoutLeader()) {
      throw EtcdError.NO_LEADER.exception();
    }
  }

  /**
   * Waits for a signal, at most so long. With 0, it only lets other threads run. Throws as {@link
   * #requireLive} does.
   */
  void await(long nanos) {
    if (nanos > 0) {
      exchange.signal().await(Math.min(nanos, CHECK_NANOS));
    } else {
      Thread.yield();
    }
    releaseIfRead();
    requireLive();
  }

  /** Waits a moment before another attempt. */
  void pause() {
    await(RETRY_NANOS);
  }

  void wake() {
    exchange.signal().raise();
  }

  /** Sends a response of a stream, once the client has read most of the earlier ones. */
  void send(Message response) {
    boolean hasWaited = !exchange.isReady();
    while (!exchange.isReady()) {
      await(CHECK_NANOS);
    }
    releaseIfRead();
    int bytes = response.getSerializedSize();
    if (bytes > SMALL_RESPONSE_BYTES) {
      while (!exchange.allocation().tryAdd(bytes)) {
        hasWaited = true;
        pause();
      }
      unreadBytes += bytes;
    }
    exchange.send(response);
    if (caller != null) {
      caller.countBytes(bytes);
    }
    if (hasWaited) {
      wake(); // the wait may have taken a signal that was meant for the caller of this method
    }
  }

  private void releaseIfRead() {
    if (unreadBytes > 0 && exchange.isReady()) {
      exchange.allocation().remove(unreadBytes);
      unreadBytes = 0;
    }
  }
}
