package io.varve.cluster.raft;

import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * The server's side of TLS on the cluster port. Each connection has its own context and its own
 * session keys, so no session can be resumed. Resuming a session would check no certificate, and
 * would admit a peer for days after the node has stopped trusting that peer.
 */
final class NonResumableSslContext extends SslContext {
  private final GrpcTlsConfig config;
  private final SslContext settings;

  NonResumableSslContext(GrpcTlsConfig config) {
    this.config = config;
    this.settings = GrpcUtil.buildSslContextForServer(config);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return GrpcUtil.buildSslContextForServer(config).newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return GrpcUtil.buildSslContextForServer(config).newEngine(allocator, peerHost, peerPort);
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public List<String> cipherSuites() {
    return settings.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // gRPC asks for it
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return settings.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return settings.sessionContext();
  }
}
