package io.varve.web.tomcat;

import jakarta.servlet.http.WebConnection;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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

  /** Gets a permit when a write may succeed or fail. */
  private final Semaphore writable = new Semaphore(0);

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

  /** Writes all bytes. Throws if the socket is closed, or the client reads nothing for 20 s. */
  public void write(ByteBuffer... parts) throws IOException {
    // Tomcat's blocking write would copy the bytes, make a system call for each 8 KB, outlast a
    // close, and count its timeout from its own last write, which may be long ago.
    ByteBuffer last = parts[parts.length - 1];
    while (true) {
      var channel = (NioChannel) socket().getSocket();
      if (isClosed()) {
        throw new ClosedChannelException();
      }
      boolean hasProgressed =
          last.hasRemaining() ? channel.write(parts) > 0 : channel.flushOutbound();
      if (!last.hasRemaining() && channel.getOutboundRemaining() == 0) {
        return;
      }
      if (!hasProgressed) {
        awaitWritable();
      }
    }
  }

  private void awaitWritable() throws IOException {
    socket().registerWriteInterest();
    try {
      if (!writable.tryAcquire(WRITE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new SocketTimeoutException("The client does not read.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  public boolean isClosed() {
    return socket().isClosed();
  }

  public void close() {
    socket().close();
    writable.release();
  }

  @Override
  public void init(WebConnection connection) {
    listener = Objects.requireNonNull(protocol).apply(this);
    listener.run();
  }

  @Override
  public SocketState upgradeDispatch(SocketEvent event) {
    if (event == SocketEvent.OPEN_READ) {
      isWatched.set(false);
    } else if (event == SocketEvent.OPEN_WRITE) {
      writable.release();
    } else {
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
  public void destroy() {
    writable.release();
  }

  @Override
  public UpgradeInfo getUpgradeInfo() {
    return info;
  }
}
