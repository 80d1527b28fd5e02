package io.varve.etcd.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call. Netty's thread only queues the call's messages. A separate virtual thread parses
 * and serves the messages, because serving may block.
 */
final class GrpcExchange extends ServerCall.Listener<ByteString> implements Exchange {
  private static final Metadata.Key<String> TOKEN = key("token");
  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  private static final Metadata.Key<String> HAS_LEADER = key("hasleader");
  private static final ThreadFactory THREADS = Thread.ofVirtual().name("varve-etcd").factory();

  /** How many requests of a stream are received before the first request is served. */
  private static final int PREFETCH = 64;

  private final EtcdService service;
  private final Method method;
  private final ServerCall<ByteString, InputStream> call;
  private final Metadata headers;
  private final InboundBytes inbound;
  private final Queue<ByteString> requests = new ConcurrentLinkedQueue<>();
  private final Signal signal = new Signal();

  /**
   * Whether the call is closed. The flag is needed because a gRPC call is not thread-safe, and
   * Netty's thread may have to end the call.
   */
  @GuardedBy("this")
  private boolean isClosed;

  @GuardedBy("this")
  private boolean hasSentHeaders;

  /** Used only by Netty's thread. */
  private boolean hasThread;

  private volatile boolean isStranger;
  private volatile boolean isHalfClosed;
  private volatile boolean isCanceled;

  GrpcExchange(
      EtcdService service,
      Method method,
      ServerCall<ByteString, InputStream> call,
      Metadata headers,
      InboundBytes inbound) {
    this.service = service;
    this.method = method;
    this.call = call;
    this.headers = headers;
    this.inbound = inbound;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /**
   * Starts to receive requests, unless the caller whose heap they would use is not known yet.
   * Without authentication, a call with a single request gets its thread only after the client has
   * sent the whole request.
   */
  GrpcExchange start() {
    if (!service.requiresCredentials()) {
      setCaller("");
      if (open(0) && !method.hasOneRequest()) {
        startThread(this::serve);
      }
      return this;
    }
    String callerId =
        method.hasOneRequest() && !method.isPublic() ? connection().callerOf(credentials()) : null;
    if (callerId == null) {
      startThread(this::admitAndServe); // a token may need the keys of its issuer
    } else {
      setCaller(callerId);
      if (open(headerBytes())) {
        startThread(this::serve);
      }
    }
    return this;
  }

  private void startThread(Runnable work) {
    hasThread = true;
    THREADS.newThread(work).start();
  }

  private void admitAndServe() {
    try {
      String callerId = service.admit(method, this);
      isStranger = callerId == null;
      if (callerId != null) {
        connection().remember(credentials(), callerId);
      }
    } catch (EtcdException e) {
      close(e);
      return;
    }
    if (open(headerBytes())) {
      serve();
    }
  }

  /** Estimates the heap of the headers, which stay in memory until the call ends. */
  private long headerBytes() {
    return (long) String.valueOf(call.getAuthority()).length() + headers.toString().length();
  }

  /** Reserves heap for the call, and returns whether enough heap was available. */
  private boolean open(long headerBytes) {
    if (!inbound.open(isStranger ? connection() : null, headerBytes, this::refuse)) {
      refuse();
      return false;
    }
    // A second request of a call that takes one is an error.
    call.request(method.hasOneRequest() ? 2 : isStranger ? 1 : PREFETCH);
    return true;
  }

  private void serve() {
    close(service.serve(method, this));
  }

  private void refuse() {
    close(EtcdError.TOO_MANY_REQUESTS.exception());
    onCancel();
  }

  private synchronized void close(@Nullable EtcdException error) {
    if (!isClosed) {
      isClosed = true;
      call.close(
          error == null ? Status.OK : error.code().toStatus().withDescription(error.text()),
          new Metadata());
    }
  }

  @Override
  public void onMessage(ByteString message) {
    int maxBytes = service.settings().maxMessageBytes();
    if (message.size() > maxBytes) {
      String text =
          "grpc: received message larger than max (%s vs. %s)".formatted(message.size(), maxBytes);
      close(new EtcdException(Status.Code.RESOURCE_EXHAUSTED, text));
      onCancel();
    } else if (method.hasOneRequest() && !requests.isEmpty()) {
      close(EtcdException.malformed("This call takes exactly one request."));
      onCancel();
    } else if (!isCanceled && inbound.received(message.size())) {
      requests.add(message);
      signal.raise();
    }
  }

  @Override
  public void onHalfClose() {
    isHalfClosed = true;
    if (hasThread) {
      signal.raise();
    } else if (!isCanceled) {
      startThread(this::serve);
    }
  }

  @Override
  public void onCancel() {
    isCanceled = true;
    signal.raise();
  }

  /**
   * Treats the completion like a cancellation, because gRPC itself completes a call whose message
   * is too large.
   */
  @Override
  public void onComplete() {
    onCancel();
  }

  @Override
  public void onReady() {
    signal.raise();
  }

  @Override
  public Credentials credentials() {
    String token = headers.get(TOKEN);
    return connection().credentials(token == null ? headers.get(AUTHORIZATION) : token);
  }

  @Override
  public void setCaller(@Nullable String callerId) {
    connection().setCaller(callerId);
    if (callerId != null) {
      inbound.allocation().chargeTo(callerId);
    }
  }

  private ClientConnection connection() {
    return Objects.requireNonNull(call.getAttributes().get(GrpcServer.CONNECTION));
  }

  @Override
  public boolean isStranger() {
    return isStranger;
  }

  @Override
  public boolean hasAllRequests() {
    return isHalfClosed;
  }

  @Override
  public boolean requiresLeader() {
    return "true".equals(headers.get(HAS_LEADER));
  }

  @Override
  public boolean isOnHttpPort() {
    return false;
  }

  /**
   * Returns the authority that the client sent. Some clients send a made-up authority, in which
   * case the address of the connection is returned.
   */
  @Override
  public String authority() {
    return connection().authority(call.getAuthority());
  }

  @Override
  public Allocation allocation() {
    return inbound.allocation();
  }

  @Override
  public Signal signal() {
    return signal;
  }

  @Override
  public @Nullable Message poll() {
    ByteString bytes = requests.poll();
    if (bytes == null) {
      return null;
    }
    if (!method.hasOneRequest()) {
      inbound.remove(bytes.size());
      call.request(1);
    }
    return method.parseRequest(bytes);
  }

  @Override
  public boolean isExhausted() {
    return isHalfClosed && requests.isEmpty();
  }

  @Override
  public boolean isReady() {
    return call.isReady();
  }

  @Override
  public void send(Message response) {
    write(method.streamResponse(response));
  }

  @Override
  public void sendEncoded(ByteString response) {
    write(new EncodedMessage(response));
  }

  private synchronized void write(InputStream response) {
    if (isClosed) {
      throw EtcdError.CANCELED.exception();
    }
    if (!hasSentHeaders) {
      hasSentHeaders = true;
      call.sendHeaders(new Metadata());
    }
    call.sendMessage(response);
  }

  @Override
  public boolean isCanceled() {
    return isCanceled;
  }
}
