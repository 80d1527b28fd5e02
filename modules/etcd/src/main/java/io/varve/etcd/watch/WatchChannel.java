package io.varve.etcd.watch;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.WatchRequest;
import io.varve.etcd.api.WatchResponse;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import org.jspecify.annotations.Nullable;

/**
 * The call that carries a {@link WatchStream}. Methods that wait throw {@link EtcdException} once
 * the call must end. Only {@link #wake} is thread-safe.
 */
public interface WatchChannel {
  /** Returns the next request, or null if there is none at the moment. */
  @Nullable WatchRequest poll();

  /** Sends a response, after the client has read most of the earlier responses. */
  void send(WatchResponse response);

  /**
   * Waits until the client has read most responses, and releases the heap from {@link #reserve}.
   */
  void awaitReady();

  /**
   * Reserves heap for events. Throws {@link EtcdError#TOO_MANY_REQUESTS} if the heap is not
   * available at the moment. Throws {@link EtcdError#COMPACTED} if that much heap can never be
   * available, which makes the client list the keys again.
   */
  void reserve(long bytes);

  /** Sends a response whose heap is reserved, without waiting. */
  void sendReserved(WatchResponse response);

  /** Sends an encoded {@link WatchResponse} whose heap is reserved, without waiting. */
  void sendEncoded(ByteString response);

  /** Waits up to {@code nanos} for a request or for {@link #wake}. May return early. */
  void await(long nanos);

  void wake();

  /** Waits briefly, ignoring any signal. */
  void pause();

  /** Authenticates the caller again, because a token may expire or lose permissions. */
  Caller authenticate();

  /**
   * Tries to catch up with the cluster. Returns whether this node has every commit that a client
   * may have seen.
   */
  boolean catchUp();

  ResponseHeader header(long revision);
}
