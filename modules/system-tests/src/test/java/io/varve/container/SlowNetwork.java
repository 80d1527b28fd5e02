package io.varve.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows down what a container sends, until it is closed. This works from outside, in the network
 * namespace of its process, so the container needs no capability for it.
 */
final class SlowNetwork implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SlowNetwork.class);

  /**
   * What the kernel may have, the best first. A token bucket delays what does not fit its rate, and
   * drops what would wait for longer than its latency.
   */
  private static final List<String> DISCIPLINES =
      List.of("netem delay 40ms 20ms loss 1%", "tbf rate 1mbit burst 4kb latency 50ms");

  private final long process;
  private final String device;

  private SlowNetwork(long process, String device) {
    this.process = process;
    this.device = device;
  }

  /**
   * Slows down the interface that has {@code address}; empty, with a message in the log, where this
   * machine cannot do it.
   *
   * @param process a process of the container
   */
  static Optional<SlowNetwork> begin(long process, String address) {
    try {
      String found = enter(process, "ip -oneline address show to " + address);
      SlowNetwork network = new SlowNetwork(process, found.split("\\s+", -1)[1]);
      return Optional.of(network.slowDown());
    } catch (IOException e) {
      log.warn("The network cannot be slowed down here, so that goes untested: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private SlowNetwork slowDown() throws IOException {
    IOException failure = new IOException("the kernel has none of " + DISCIPLINES);
    for (String discipline : DISCIPLINES) {
      try {
        enter(process, "tc qdisc add dev " + device + " root " + discipline);
        log.info("The network is slowed down: {}", discipline);
        return this;
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  /** Runs a command in the network of a process, as root, and returns what it prints. */
  private static String enter(long process, String command) throws IOException {
    List<String> line =
        new ArrayList<>(List.of("nsenter", "--target", Long.toString(process), "--net"));
    line.addAll(List.of(command.split(" ", -1)));
    Process started = new ProcessBuilder(line).redirectErrorStream(true).start();
    String printed = new String(started.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int exitCode = started.onExit().join().exitValue();
    if (exitCode != 0 || (printed.isEmpty() && command.startsWith("ip "))) {
      throw new IOException(command + ": " + printed.strip());
    }
    return printed;
  }

  @Override
  public void close() throws IOException {
    enter(process, "tc qdisc delete dev " + device + " root");
  }
}
