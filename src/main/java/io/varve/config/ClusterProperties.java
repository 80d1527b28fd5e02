package io.varve.config;

import io.varve.cluster.ClusterSettings;
import io.varve.cluster.Member;
import io.varve.model.Durability;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.validation.annotation.Validated;

/**
 * Settings of a group of nodes that hold the same store. Bound if varve.cluster.enabled is true.
 *
 * @param enabled whether this node is a member of a group
 * @param name name of the group, the same on all members
 * @param nodeId id of this node, one of the members
 * @param members initial members of the group, each as id=host:port with its port for the other
 *     members; followed by /port if its HTTP port differs from that of this node
 * @param port port on which this node listens for the other members; taken from the members unless
 *     it is set, for instance if they reach this node through another address
 * @param dir directory of the group's log; "raft" in the data directory unless it is set
 * @param electionTimeout how long a node hears nothing from its leader before it starts an election
 * @param maxLag lag behind the leader above which a node is not ready
 * @param leaderLease whether the leader answers reads for 100 ms after a majority has confirmed it;
 *     if false, each read waits for a confirmation, and relies on no clock
 * @param compareInterval how often the leader compares the stores of all nodes; 0 turns that off
 * @param sslBundle SSL bundle (spring.ssl.bundle) with which nodes authenticate each other;
 *     required if they communicate over a network
 * @param allowUnencrypted whether nodes may communicate over a network without an SSL bundle
 */
@Validated
@ConfigurationProperties("varve.cluster")
public record ClusterProperties(
    @DefaultValue("false") boolean enabled,
    @NotNull @Pattern(regexp = "[A-Za-z0-9_.-]{1,64}") @DefaultValue("varve") String name,
    @NotNull @Pattern(regexp = "[A-Za-z0-9_.-]{1,64}") String nodeId,
    @NotEmpty List<String> members,
    @Nullable Integer port,
    @Nullable Path dir,
    @NotNull @DurationMin(millis = 50) @DefaultValue("1s") Duration electionTimeout,
    @NotNull @DurationMin(millis = 1) @DefaultValue("10s") Duration maxLag,
    @DefaultValue("true") boolean leaderLease,
    @NotNull @DurationMin @DefaultValue("6h") Duration compareInterval,
    @Nullable String sslBundle,
    @DefaultValue("false") boolean allowUnencrypted) {
  private static final java.util.regex.Pattern MEMBER =
      java.util.regex.Pattern.compile("([A-Za-z0-9_.-]{1,64})=(.+):([0-9]{1,5})(?:/([0-9]{1,5}))?");

  ClusterSettings toSettings(StoreProperties store, int httpPort, SslBundles bundles) {
    if (store.wal().toDurability() != Durability.SYNC_ON_COMMIT) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.wal.sync",
          store.wal().sync(),
          "In a group every commit is synced: it must be \"commit\", and varve.wal.enabled true.");
    }
    if (members.size() % 2 == 0) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.cluster.members",
          members,
          "Their number must be odd: one more would make the group no safer.");
    }
    List<Member> all = members.stream().map(text -> member(text, httpPort)).toList();
    if (sslBundle == null && !allowUnencrypted) {
      all.forEach(ClusterProperties::requireLoopback);
    }
    try {
      return new ClusterSettings(
          name,
          nodeId,
          all,
          port == null ? portOf(nodeId, all) : port,
          directory(store, dir == null ? "" : dir.toString()),
          electionTimeout,
          maxLag,
          leaderLease,
          compareInterval,
          sslBundle == null ? null : NodeCertificates.follow(bundles, sslBundle).forLog());
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.cluster.members", members, "In these, " + e.getMessage() + ".");
    }
  }

  /** The directory of the group's log; {@code dir} is empty if it is not set. */
  static Path directory(StoreProperties store, String dir) {
    return dir.isEmpty() ? store.dataDir().resolve("raft") : Path.of(dir);
  }

  private static int portOf(String node, List<Member> members) {
    return members.stream()
        .filter(member -> member.id().equals(node))
        .mapToInt(member -> member.address().getPort())
        .findFirst()
        .orElse(0);
  }

  private static void requireLoopback(Member member) {
    String host = member.address().getHostString();
    InetAddress address = new InetSocketAddress(host, 0).getAddress();
    if (address == null || !address.isLoopbackAddress()) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.cluster.ssl-bundle",
          null,
          ("Node %s is at %s, on another machine, and any client of the nodes can write to the"
                  + " store. Name an SSL bundle, or set varve.cluster.allow-unencrypted=true in a"
                  + " closed network.")
              .formatted(member.id(), host));
    }
  }

  private static Member member(String text, int httpPort) {
    Matcher parts = MEMBER.matcher(text.trim());
    if (!parts.matches()) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.cluster.members", text, "A member is written as id=host:port.");
    }
    String host = parts.group(2);
    int http = parts.group(4) == null ? httpPort : Integer.parseInt(parts.group(4));
    return new Member(
        parts.group(1),
        InetSocketAddress.createUnresolved(host, Integer.parseInt(parts.group(3))),
        host + ":" + http);
  }
}
