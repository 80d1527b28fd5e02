package io.varve.cluster.model;

import io.varve.model.StoreErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node in a cluster.
 *
 * @param clusterName the name of the cluster, the same on all members
 * @param nodeId the id of this node, one of {@code members}
 * @param members the initial members of the cluster; the same on all members
 * @param membersFile lists the nodes that the leader makes the members; null if the members are
 *     changed by calls of the API alone
 * @param bindAddress the address on which this node listens for the others; null for all addresses
 * @param port the port on which this node listens for the others, which reach it at its address in
 *     {@code members}
 * @param directory the directory for the Raft log, which is in a subdirectory of its own
 * @param electionTimeout how long a follower hears nothing from its leader before it starts an
 *     election
 * @param maxLag how far a follower may be behind its leader, and still be ready
 * @param usesLeaderLease whether the leader reuses the confirmation of a majority for a moment,
 *     which relies on the rates of the clocks; otherwise each read waits for a new confirmation
 * @param compareInterval how often the leader compares the stores of all nodes; zero for never
 * @param tls authenticates the nodes on both sides of each connection; null for unencrypted
 *     connections
 */
public record ClusterSettings(
    String clusterName,
    String nodeId,
    List<Member> members,
    @Nullable DesiredMembersFile membersFile,
    @Nullable InetAddress bindAddress,
    int port,
    Path directory,
    Duration electionTimeout,
    Duration maxLag,
    boolean usesLeaderLease,
    Duration compareInterval,
    @Nullable Tls tls) {
  /**
   * Certificates of the nodes.
   *
   * @param own the key of this node
   * @param trusted the certificates that it trusts
   */
  public record Tls(KeyManager own, TrustManager trusted) {
    /**
     * Returns the configuration for Ratis: both sides of a connection must present a certificate.
     */
    public GrpcTlsConfig config() {
      return new GrpcTlsConfig(own, trusted, true);
    }
  }

  /** Throws {@link IllegalArgumentException} unless this node is a member. */
  public ClusterSettings {
    members = List.copyOf(members);
    if (members.stream().noneMatch(member -> member.id().equals(nodeId))) {
      throw new IllegalArgumentException("node " + nodeId + " is not among the members");
    }
  }

  /** Returns the members as the settings list them now. This node may no longer be in the list. */
  public List<Member> listed() {
    return membersFile == null ? members : membersFile.members();
  }

  /**
   * Throws {@code MALFORMED_REQUEST} if this node serves only loopback without TLS, and would send
   * its store over the network to {@code added}.
   */
  public void requireSameNetwork(Member added) {
    if (tls == null && bindAddress != null && bindAddress.isLoopbackAddress()) {
      InetAddress address = new InetSocketAddress(added.address().getHostString(), 0).getAddress();
      if (address != null && !address.isLoopbackAddress()) {
        throw StoreErrors.malformed(
            "address", "This cluster listens on loopback only. Give the node a loopback address.");
      }
    }
  }

  /** Returns this node as a member. */
  public Member self() {
    return members.stream().filter(each -> each.id().equals(nodeId)).findFirst().orElseThrow();
  }
}
