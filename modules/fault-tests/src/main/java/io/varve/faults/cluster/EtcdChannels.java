package io.varve.faults.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/** One gRPC connection to each node, which never retries a call. Thread-safe. */
final class EtcdChannels implements AutoCloseable {
  private record Connection(InetSocketAddress address, ManagedChannel channel) {}

  private final Database database;
  private final ChannelCredentials credentials;

  @GuardedBy("this")
  private final Map<Node, Connection> connections = new HashMap<>();

  EtcdChannels(Database database, ChannelCredentials credentials) {
    this.database = database;
    this.credentials = credentials;
  }

  /** Replaces a failed channel, which would back off and remember the old address of a node. */
  synchronized Channel to(Node node) {
    var address = new InetSocketAddress(node.host(), database.etcdPort(node));
    Connection known = connections.get(node);
    if (known != null) {
      if (known.address.equals(address)
          && known.channel.getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
        return known.channel;
      }
      known.channel.shutdownNow();
    }
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address, credentials).disableRetry().build();
    connections.put(node, new Connection(address, channel));
    return channel;
  }

  @Override
  public synchronized void close() {
    connections.values().forEach(each -> each.channel.shutdownNow());
  }
}
