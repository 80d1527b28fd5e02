package io.varve.web.tomcat;

import io.varve.carrier.BusyWait;
import java.io.IOException;
import org.apache.coyote.Processor;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Waits a moment for a connection's next request, before it returns the connection to Tomcat's
 * poller. That saves four system calls and two changes of thread (ADR 27).
 */
public final class KeepAliveProtocol extends Http11NioProtocol {
  private final BusyWait wait = new BusyWait();

  @Override
  protected Processor createProcessor() {
    return new Http11Processor(this, getAdapter()) {
      @Override
      public SocketState service(SocketWrapperBase<?> socket) throws IOException {
        long startedNanos = System.nanoTime();
        SocketState state;
        do {
          state = super.service(socket);
        } while (state == SocketState.OPEN && wait.until(socket::isReadyForRead, startedNanos));
        return state;
      }
    };
  }
}
