package io.varve.runtime;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the line of the start log for each port on which the process listens. */
public final class ListenerLog {
  private static final Logger log = LoggerFactory.getLogger(ListenerLog.class);

  private ListenerLog() {}

  /** Logs a port that is bound; {@code address} is null for all addresses of the machine. */
  public static void log(@Nullable InetAddress address, int port, String purpose) {

    log.info(
        "Listening on {}, port {}, for {}",
        address == null || address.isAnyLocalAddress() ? "all addresses" : address.getHostAddress(),
        port,
        purpose);
  }
}
