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

  /** Sends a response, once the client has read most of the earlier ones. */
  void send(WatchResponse response);

  /** Waits until the client has read most responses, and gives back what was {@link #reserve}d. */
  void awaitReady();

  /**
   * Counts the heap of events. Throws {@link EtcdError#TOO_MANY_REQUESTS} if it is not available at
   * the moment, and {@link EtcdError#COMPACTED} if it never is: the client can then list again.
   */
  void reserve(long bytes);

  /** Sends a response whose heap is reserved, without waiting. */
  void sendReserved(WatchResponse response);

  /** Sends an encoded {@link WatchResponse} whose heap is reserved, without waiting. */
  void sendEncoded(ByteString response);

  /** Waits for a request or for {@link #wake}, at most so long. May return early. */
  void await(long nanos);

  void wake();

  /** Waits a moment, whatever is signaled. */
  void pause();

  /** Identifies the caller anew, since a token may expire or lose rights. */
  Caller authenticate();

  /** Tries to catch up with the cluster; returns whether it has all that a client may have seen. */
  boolean catchUp();

  ResponseHeader header(long revision);
}
