package io.varve.etcd.server;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the {@link JsonGateway} on an HTTP/1 connection of the etcd port, or on an HTTP/2 stream.
 * Netty's thread only queues what arrives. A virtual thread serves one request after the other,
 * since a call may wait.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  /** How long a client may take to send its next request, to send a body, or to read a chunk. */
  static final long TIMEOUT_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * Reading pauses while more than this many parts are queued. The head and the end of a request
   * count as two parts.
   */
  private static final int MAX_QUEUED_PARTS = 2;

  private static final ThreadFactory THREADS = Thread.ofVirtual().name("varve-etcd").factory();

  private final JsonGateway gateway;
  private final ClientConnection client;
  private final BlockingQueue<Part> parts = new LinkedBlockingQueue<>();
  private volatile @Nullable Channel channel;

  /** A part of a request that has arrived. */
  sealed interface Part {
    record Head(HttpRequest request) implements Part {}

    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    record Bytes(byte[] bytes) implements Part {}

    enum End implements Part {
      OF_REQUEST,
      OF_CONNECTION
    }
  }

  HttpConnection(EtcdService service, ClientConnection client) {
    this.gateway = new JsonGateway(service);
    this.client = client;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
    THREADS.newThread(this::serve).start();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    if (message.decoderResult().isFailure()) {
      var _ = context.close();
      return;
    }
    if (message instanceof HttpRequest request) {
      parts.add(new Part.Head(request));
    }
    if (message instanceof HttpContent content && content.content().isReadable()) {
      parts.add(new Part.Bytes(ByteBufUtil.getBytes(content.content())));
    }
    if (message instanceof LastHttpContent) {
      parts.add(Part.End.OF_REQUEST);
    }
    readIfThereIsRoom();
  }

  /**
   * Pauses or resumes reading. This runs only on Netty's thread, so that a pause cannot take effect
   * after the resumption that should end it.
   */
  private void readIfThereIsRoom() {
    channel().config().setAutoRead(parts.size() <= MAX_QUEUED_PARTS);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    parts.add(Part.End.OF_CONNECTION);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }

  private void serve() {
    try {
      boolean isReusable = true;
      while (isReusable && take(TIMEOUT_NANOS) instanceof Part.Head(HttpRequest request)) {
        var call = new NettyHttpCall(this, client, request);
        gateway.serveOnEtcdPort(call);
        isReusable = call.finish();
      }
    } catch (IOException _) {
      // The client has left, or is too slow.
    } finally {
      var _ = channel().close();
    }
  }

  /** Returns the next part. Throws if the connection has ended or the timeout has passed. */
  Part take(long timeoutNanos) throws IOException {
    try {
      if (parts.isEmpty()) {
        channel().eventLoop().execute(this::readIfThereIsRoom);
      }
      Part part = parts.poll(timeoutNanos, TimeUnit.NANOSECONDS);
      if (part == null) {
        throw new SocketTimeoutException("The request has not arrived in time.");
      } else if (part == Part.End.OF_CONNECTION) {
        throw new EOFException("The client has closed the connection.");
      }
      if (part == Part.End.OF_REQUEST) { // so that the end of the connection is noticed
        channel().eventLoop().execute(this::readIfThereIsRoom);
      }
      return part;
    } catch (InterruptedException _) {
      throw interrupted();
    } catch (RejectedExecutionException e) {
      throw new IOException("The port is closed.", e);
    }
  }

  /** Sends a part of a response, and waits until the operating system has accepted the part. */
  void send(HttpObject part) throws IOException {
    ChannelFuture sent = channel().writeAndFlush(part);
    try {
      if (!sent.await(TIMEOUT_NANOS, TimeUnit.NANOSECONDS) || !sent.isSuccess()) {
        throw new IOException("The client does not read the response.", sent.cause());
      }
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("The service is shutting down.");
  }

  Channel channel() {
    return Objects.requireNonNull(channel);
  }
}
