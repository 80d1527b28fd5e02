package io.varve.etcd.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.varve.etcd.model.Connection;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the connections of the etcd port, including connections whose handshake is not complete.
 * While the port is at its limit, new connections wait in the queue of the operating system.
 * Thread-safe.
 */
final class ClientConnections {
  private static final long CHECK_INTERVAL_MS = 500;

  private final Map<Endpoints, ClientConnection> open = new ConcurrentHashMap<>();
  private final int maxConnections;
  private final ConnectionSetup setup;
  private final Consumer<List<Connection>> shares;

  /**
   * Creates the tracker. {@code shares} closes the connections that exceed their caller's share.
   */
  ClientConnections(int maxConnections, Consumer<List<Connection>> shares, ConnectionSetup setup) {
    this.setup = setup;
    this.maxConnections = maxConnections;
    this.shares = shares;
  }

  private record Endpoints(@Nullable SocketAddress local, @Nullable SocketAddress remote) {}

  /** Returns the connection between two addresses, or null if it has ended. */
  @Nullable ClientConnection between(
      @Nullable SocketAddress local, @Nullable SocketAddress remote) {
    return open.get(new Endpoints(local, remote));
  }

  /** Returns a new server channel, which accepts the connections. */
  ServerChannel newChannel() {
    var listening = new NioServerSocketChannel();
    listening.pipeline().addLast(new Acceptor());
    return listening;
  }

  /**
   * Returns the event loop threads of the port. They ignore the second registration of an accepted
   * channel, which gRPC attempts.
   */
  static EventLoopGroup newThreads() {
    return new MultiThreadIoEventLoopGroup(
        Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
        new DefaultThreadFactory("varve-etcd-io", true),
        NioIoHandler.newFactory()) {
      @Override
      public ChannelFuture register(Channel channel) {
        return channel instanceof ServerChannel
            ? super.register(channel)
            : channel.newSucceededFuture();
      }
    };
  }

  private final class Acceptor extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      // It ends with the threads of the port.
      var _ =
          context
              .executor()
              .scheduleWithFixedDelay(
                  () -> {
                    shares.accept(List.copyOf(open.values()));
                    acceptWhileThereIsRoom(context.channel());
                  },
                  CHECK_INTERVAL_MS,
                  CHECK_INTERVAL_MS,
                  TimeUnit.MILLISECONDS);
      context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel channel = (Channel) accepted;
      if (channel.remoteAddress() instanceof InetSocketAddress client) {
        var connection = new ClientConnection(channel, client);
        var endpoints = new Endpoints(channel.localAddress(), client);
        open.put(endpoints, connection);
        channel.config().setAllocator(context.alloc()).setOption(ChannelOption.SO_KEEPALIVE, true);
        setup.begin(channel, connection, then -> passToGrpc(context, channel, then));
        var _ =
            Objects.requireNonNull(context.channel().eventLoop().parent()).next().register(channel);
        var _ = channel.closeFuture().addListener(_ -> open.remove(endpoints, connection));
        acceptWhileThereIsRoom(context.channel());
      } else {
        channel.unsafe().closeForcibly();
      }
    }

    /**
     * Hands a channel to gRPC, and runs {@code then} after gRPC has added its handlers, which gRPC
     * does in a task on the channel's thread.
     */
    private static void passToGrpc(
        ChannelHandlerContext listening, Channel channel, Runnable then) {
      listening
          .executor()
          .execute(
              () -> {
                if (listening.channel().isOpen()) {
                  listening.fireChannelRead(channel);
                  channel.eventLoop().execute(then);
                } else {
                  var _ = channel.close();
                }
              });
    }

    private void acceptWhileThereIsRoom(Channel listening) {
      listening.config().setAutoRead(open.size() < maxConnections);
    }
  }
}
