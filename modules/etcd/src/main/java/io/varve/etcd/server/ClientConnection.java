package io.varve.etcd.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.NetUtil;
import io.varve.etcd.model.Connection;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.model.EtcdSettings;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A connection to the etcd port. Thread-safe. */
final class ClientConnection implements Connection {
  /**
   * After this time without a call, a connection no longer counts as its caller's connection,
   * because the caller's token may have been revoked.
   */
  private static final long IDLE_NANOS = Duration.ofMinutes(5).toNanos();

  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+]):[0-9]{1,5}");

  private final Channel channel;
  private final String address;

  /** The heap that the unauthenticated calls of this connection use. */
  private final AtomicLong strangerBytes = new AtomicLong();

  private volatile Credentials.@Nullable Certificate certificate;
  private volatile @Nullable Verified verified;
  private volatile @Nullable String callerId;
  private volatile long usedNanos;
  private volatile long sinceNanos = System.nanoTime();

  ClientConnection(Channel channel, InetSocketAddress client) {
    this.channel = channel;
    this.address = client.getAddress().getHostAddress();
  }

  /** Records the client's certificate after the TLS handshake is complete. */
  void setSession(SSLSession session) {
    try {
      if (session.getPeerCertificates()[0] instanceof X509Certificate own) {
        certificate = Credentials.Certificate.of(own);
      }
    } catch (SSLPeerUnverifiedException _) {
      // The client has sent no certificate.
    }
  }

  /** Returns the credentials of a call on this connection. {@code tokenHeader} may be null. */
  Credentials credentials(@Nullable String tokenHeader) {
    return new Credentials(Credentials.tokenOf(tokenHeader), certificate, address);
  }

  /**
   * Returns the host and port that a call names, or otherwise the local address of the connection.
   */
  String authority(@Nullable String sent) {
    return sent != null && HOST_AND_PORT.matcher(sent).matches()
        ? sent
        : NetUtil.toSocketAddressString((InetSocketAddress) channel.localAddress());
  }

  private record Verified(Credentials credentials, String callerId) {}

  /** Remembers the credentials of a call that was admitted. */
  void remember(Credentials credentials, String id) {
    verified = new Verified(credentials, id);
  }

  /** Returns the caller that an earlier call with the same credentials had, or null. */
  @Nullable String callerOf(Credentials credentials) {
    Verified last = verified;
    return last != null && last.credentials().equals(credentials) ? last.callerId() : null;
  }

  /** Records the caller of the latest call; null if the call's credentials were refused. */
  void setCaller(@Nullable String id) {
    usedNanos = System.nanoTime();
    if (!Objects.equals(callerId, id)) {
      if (id == null) {
        verified = null;
        sinceNanos = System.nanoTime();
      }
      callerId = id;
    }
  }

  /**
   * Reserves heap for an unauthenticated call. Returns false, and reserves nothing, if the
   * connection would exceed its limit.
   */
  boolean tryHold(long bytes) {
    boolean fits = strangerBytes.addAndGet(bytes) <= EtcdSettings.STRANGER_BYTES;
    if (!fits) {
      release(bytes);
    }
    return fits;
  }

  void release(long bytes) {
    strangerBytes.addAndGet(-bytes);
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public @Nullable String callerId() {
    String id = callerId;
    if (id != null && !id.isEmpty() && System.nanoTime() - usedNanos > IDLE_NANOS) {
      setCaller(null);
    }
    return callerId;
  }

  @Override
  public long sinceNanos() {
    return sinceNanos;
  }

  /** Closes the connection directly, because gRPC's handler would wait for the calls to end. */
  @Override
  public void close() {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null && channel.isRegistered()) {
      var _ = first.close();
    }
  }
}
