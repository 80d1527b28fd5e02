package io.varve.faults.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Hosts on a bridge, each a network namespace with a name in {@code /etc/hosts} and a packet
 * filter. Clients are on the bridge itself, and no filter drops their packets. It exists only in a
 * {@link Sandbox}, and ends with it. Not thread-safe.
 */
final class Network {
  private static final Path HOSTS = Path.of("/run/hosts");

  /** The third byte of an address has three digits, so that {@link #HOSTS} keeps its length. */
  private static final int FIRST_SUBNET = 100;

  private static final int SUBNETS = 150;

  private final List<String> hosts;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Set<String> filtered = new HashSet<>();
  private final String otherHosts;
  private int moves;

  Network(List<String> hosts) throws IOException {
    if (!Sandbox.isInside()) {
      throw new IllegalStateException("A network is only created in a sandbox.");
    }
    this.hosts = List.copyOf(hosts);
    otherHosts = Files.readString(Path.of("/etc/hosts"));
    Subprocesses.run("mount", "--bind", Files.createFile(HOSTS), "/etc/hosts");

    // Without an address of its own, a bridge takes one from its ports, and changes it with them.
    Subprocesses.run("ip", "link", "add", "br0", "address", "02:00:00:00:00:01", "type", "bridge");
    Subprocesses.run("ip", "address", "add", "10.77.0.1/16", "dev", "br0");
    Subprocesses.run("ip", "link", "set", "br0", "up");
    for (String host : hosts) {
      Subprocesses.run("ip", "netns", "add", host);
      Subprocesses.run("ip", "link", "add", host, "type", "veth", "peer", "eth0", "netns", host);
      Subprocesses.run("ip", "link", "set", host, "master", "br0", "up");
      Subprocesses.run("ip", "-netns", host, "link", "set", "lo", "up");
      Subprocesses.run("ip", "-netns", host, "link", "set", "eth0", "up");
      assignAddress(host);
    }
  }

  /** Returns the words before a command that make it run on a host. */
  static List<String> launcher(String host) {
    return List.of("nsenter", "--net=/run/netns/" + host);
  }

  /** Replaces the address of a host with an unused one. Packets to the old one vanish. */
  void move(String host) throws IOException {
    Subprocesses.run("ip", "-netns", host, "-4", "address", "flush", "dev", "eth0");
    moves++;
    assignAddress(host);
  }

  private void assignAddress(String host) throws IOException {
    String address = "10.77." + (FIRST_SUBNET + moves % SUBNETS) + "." + (hosts.indexOf(host) + 1);
    Subprocesses.run("ip", "-netns", host, "address", "add", address + "/16", "dev", "eth0");
    addresses.put(host, address);
    String lines =
        addresses.entrySet().stream()
            .map(entry -> entry.getValue() + " " + entry.getKey() + "\n")
            .collect(joining());
    // Not truncated first: a resolver may be reading it.
    Files.writeString(HOSTS, lines + otherHosts, StandardOpenOption.WRITE);
  }

  /**
   * Makes a host drop packets from other hosts, until {@link #heal}.
   *
   * @param match an nftables expression that selects the packets; empty for all
   */
  void drop(String host, List<String> sources, String match) throws IOException {
    String from =
        sources.stream()
            .map(source -> requireNonNull(addresses.get(source)))
            .collect(joining(", "));
    filtered.add(host);
    nft(
        host,
        """
        add table ip faults
        add chain ip faults input { type filter hook input priority 0; }
        add rule ip faults input ip saddr { %s } %s drop
        """
            .formatted(from, match));
  }

  /** Removes all filters. */
  void heal() throws IOException {
    for (String host : filtered) {
      nft(host, "flush ruleset\n");
    }
    filtered.clear();
  }

  private static void nft(String host, String script) throws IOException {
    var _ = Subprocesses.pipe(script, "ip", "netns", "exec", host, "nft", "--file", "-");
  }
}
