package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Credentials;
import org.jspecify.annotations.Nullable;

/** The transport of one call. Only the thread that serves the call uses it. */
interface Exchange {
  Credentials credentials();

  /** Notes the caller, for its connection and its heap; null if the credentials are refused. */
  void setCaller(@Nullable String callerId);

  /** Whether the call has begun without valid credentials, and so within small limits. */
  boolean isStranger();

  /** Whether the client has sent all its requests. */
  boolean hasAllRequests();

  /** Whether the client wants the call to end when this node has no leader. */
  boolean requiresLeader();

  /** Whether the call has come through the HTTP port of the service, not the etcd port. */
  boolean isOnHttpPort();

  /** The host and port at which the client has reached this node. */
  String authority();

  /** The heap of the call, which is given back once its response is sent. */
  Allocation allocation();

  /** Raised by a request, by the end of the call, and when the client has read responses. */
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
