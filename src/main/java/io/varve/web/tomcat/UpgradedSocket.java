package io.varve.web.tomcat;

import jakarta.servlet.http.WebConnection;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.coyote.http11.upgrade.InternalHttpUpgradeHandler;
import org.apache.coyote.http11.upgrade.UpgradeInfo;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SSLSupport;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a connection that has left HTTP. One thread may read while another writes. Tomcat
 * creates it.
 */
public final class UpgradedSocket implements InternalHttpUpgradeHandler {
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);

  private final UpgradeInfo info = new UpgradeInfo();
  private final AtomicBoolean isWatched = new AtomicBoolean();
  private volatile @Nullable Function<UpgradedSocket, Runnable> protocol;
  private volatile @Nullable SocketWrapperBase<?> socket;
  private volatile Runnable listener = () -> {};

  /**
   * Sets what takes the socket over once the response is sent. It returns a listener, which runs
   * when a read may succeed or fail, and must not block.
   */
  public void serveWith(Function<UpgradedSocket, Runnable> newProtocol) {
    protocol = newProtocol;
  }

  private SocketWrapperBase<?> socket() {
    return Objects.requireNonNull(socket);
  }

  /** Reads what has arrived, without waiting. */
  public void readInto(ByteBuffer buffer) throws IOException {
    if (socket().read(false, buffer) < 0) {
      throw new EOFException("The client has closed the connection.");
    }
  }

  /** Has the listener run once when more has arrived. */
  public void watch() {
    if (isWatched.compareAndSet(false, true)) {
      socket().registerReadInterest();
    }
  }

  /** Writes all bytes. Throws if the client reads nothing for 20 seconds. */
  public void write(ByteBuffer... parts) throws IOException {
    // Tomcat would copy the bytes, and make a system call for each 8 KB. It gets what is left over.
    var channel = (NioChannel) socket().getSocket();
    var _ = channel.write(parts);
    if (parts[parts.length - 1].hasRemaining() || channel.getOutboundRemaining() > 0) {
      for (ByteBuffer part : parts) {
        socket().write(true, part);
      }
      socket().flush(true);
    }
  }

  public boolean isClosed() {
    return socket().isClosed();
  }

  public void close() {
    socket().close();
  }

  @Override
  public void init(WebConnection connection) {
    socket().setWriteTimeout(WRITE_TIMEOUT.toMillis());
    listener = Objects.requireNonNull(protocol).apply(this);
    listener.run();
  }

  @Override
  public SocketState upgradeDispatch(SocketEvent event) {
    if (event == SocketEvent.OPEN_READ) {
      isWatched.set(false);
    } else if (event != SocketEvent.OPEN_WRITE) {
      close();
    }
    listener.run();
    return isClosed() ? SocketState.CLOSED : SocketState.ASYNC_IO;
  }

  /** Keeps Tomcat from watching the socket by itself. */
  @Override
  public boolean hasAsyncIO() {
    return true;
  }

  @Override
  public void setSocketWrapper(SocketWrapperBase<?> wrapper) {
    socket = wrapper;
  }

  @Override
  public void setSslSupport(SSLSupport ssl) {}

  @Override
  public void timeoutAsync(long now) {}

  @Override
  public void pause() {}

  @Override
  public void destroy() {}

  @Override
  public UpgradeInfo getUpgradeInfo() {
    return info;
  }
}
