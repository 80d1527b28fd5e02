package io.varve.etcd.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.NetUtil;
import io.varve.etcd.backend.Allocation;
import io.varve.etcd.backend.Credentials;
import io.varve.etcd.backend.EtcdError;
import io.varve.etcd.backend.EtcdException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call. Netty's thread only queues its messages; a virtual thread of its own parses and
 * serves them, since that may wait.
 */
final class GrpcExchange extends ServerCall.Listener<ByteString> implements Exchange {
  private static final Metadata.Key<String> TOKEN = key("token");
  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  private static final Metadata.Key<String> HAS_LEADER = key("hasleader");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+]):[0-9]{1,5}");
  private static final ThreadFactory THREADS = Thread.ofVirtual().name("varve-etcd").factory();

  /** Requests of a stream that are received before the first is served. */
  private static final int PREFETCH = 64;

  private final EtcdService service;
  private final Method method;
  private final ServerCall<ByteString, InputStream> call;
  private final Metadata headers;
  private final InboundBytes inbound;
  private final Queue<ByteString> requests = new ConcurrentLinkedQueue<>();
  private final Signal signal = new Signal();

  /** A call is not thread-safe, and Netty's thread may have to end it. */
  @GuardedBy("this")
  private boolean isClosed;

  @GuardedBy("this")
  private boolean hasSentHeaders;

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

  /** Asks for the requests. A call with one request is served once the client has sent all. */
  GrpcExchange start() {
    if (service.requiresCredentials() && !hasAuthenticated().get()) {
      inbound.limitTo(service.allocateUnauthenticated());
    }
    if (!inbound.open(this::refuse)) {
      refuse();
    } else if (method.hasOneRequest()) {
      call.request(2); // to see a second one, which is an error
    } else {
      call.request(PREFETCH);
      THREADS.newThread(this::serve).start();
    }
    return this;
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
    if (!method.hasOneRequest()) {
      signal.raise();
    } else if (!isCanceled) {
      THREADS.newThread(this::serve).start();
    }
  }

  @Override
  public void onCancel() {
    isCanceled = true;
    signal.raise();
  }

  /** gRPC itself ends a call whose message is too large. */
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
    Attributes connection = call.getAttributes();
    return new Credentials(
        Credentials.tokenOf(token == null ? headers.get(AUTHORIZATION) : token),
        connection.get(GrpcServer.CERTIFICATE),
        Objects.requireNonNullElse(connection.get(GrpcServer.CLIENT_ADDRESS), ""));
  }

  /** Strangers share a small limit, so that they cannot take the heap of known callers. */
  @Override
  public void onAuthenticated() {
    hasAuthenticated().set(true);
    inbound.endLimit();
  }

  private AtomicBoolean hasAuthenticated() {
    return Objects.requireNonNull(call.getAttributes().get(GrpcServer.HAS_AUTHENTICATED));
  }

  @Override
  public boolean requiresLeader() {
    return "true".equals(headers.get(HAS_LEADER));
  }

  @Override
  public boolean isJson() {
    return false;
  }

  /** Some clients send a made-up authority; then it is the address of their connection. */
  @Override
  public String authority() {
    String sent = call.getAuthority();
    if (sent != null && HOST_AND_PORT.matcher(sent).matches()) {
      return sent;
    }
    var local = (InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
    return NetUtil.toSocketAddressString(Objects.requireNonNull(local));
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
