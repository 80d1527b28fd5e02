package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Credentials;
import org.jspecify.annotations.Nullable;

/** The transport of one call. Only the thread that serves the call uses it. */
interface Exchange {
  Credentials credentials();

  /**
   * Records the caller to which the connection and the heap are charged; null if the credentials
   * were refused.
   */
  void setCaller(@Nullable String callerId);

  /** Whether the call began without valid credentials, and therefore has small limits. */
  boolean isStranger();

  /** Whether the client has sent all its requests. */
  boolean hasAllRequests();

  /** Whether the client has asked for the call to end when this node has no leader. */
  boolean requiresLeader();

  /** Whether the call arrived on the HTTP port of the service rather than on the etcd port. */
  boolean isOnHttpPort();

  /** The host and port at which the client has reached this node. */
  String authority();

  /** Returns the call's heap allocation, which is released after the response is sent. */
  Allocation allocation();

  /**
   * Returns the signal that is raised when a request arrives, when the call ends, and when the
   * client has read responses.
   */
  Signal signal();

  /** Returns the next request, or null if there is none at the moment. */
  @Nullable Message poll();

  /** Whether all requests were polled, and the client sends no more. */
  boolean isExhausted();

  /** Whether the client has read most of the earlier responses. */
  boolean isReady();

  void send(Message response);

  /** Sends a response that is in the binary format of Protocol Buffers. */
  void sendEncoded(ByteString response);

  boolean isCanceled();
}
