package io.varve.web.tomcat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.junit.jupiter.api.Test;

final class UpgradedSocketTest {
  private final NioChannel channel = new NioChannel(new SocketBufferHandler(8192, 8192, false));
  private final UpgradedSocket socket = new UpgradedSocket();

  /** Is closed as soon as a write has to wait. */
  private final NioSocketWrapper wrapper =
      new NioSocketWrapper(channel, new NioEndpoint()) {
        @Override
        public void registerWriteInterest() {
          UpgradedSocketTest.this.socket.close();
        }

        @Override
        public void close() {
          closed.set(true);
        }
      };

  @SuppressWarnings("NullAway") // the socket does not use the connection
  UpgradedSocketTest() {
    socket.setSocketWrapper(wrapper);
    socket.serveWith(_ -> () -> {});
    socket.init(null);
  }

  @Test
  void close_endsAWaitingWrite() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var peer = ServerSocketChannel.open().bind(address);
        var connection = SocketChannel.open(peer.getLocalAddress())) {
      connection.configureBlocking(false);
      channel.reset(connection, wrapper);
      ByteBuffer moreThanTheKernelBuffers = ByteBuffer.allocate(32 << 20);

      assertThatThrownBy(() -> socket.write(moreThanTheKernelBuffers))
          .isInstanceOf(ClosedChannelException.class);
    }
  }

  /** Tomcat does not see the writes, and would close an old connection whose write has to wait. */
  @Test
  void tomcat_getsNoWriteTimeout() {
    assertThat(wrapper.getWriteTimeout()).isNegative();
  }
}
