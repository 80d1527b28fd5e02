package io.varve.config.settings;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.client.internal.TextReader;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.DesiredMembersFile;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.NodeCertificates;
import io.varve.config.settings.binding.ValueCheck;
import io.varve.model.api.Durability;
import io.varve.security.Truststores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Settings of a cluster, whose nodes replicate one store. These settings are not bound if the store
 * is standalone and has no members file.
 *
 * @param enabled whether this node is a member of a cluster
 * @param name name of the cluster, which must be the same on all members
 * @param nodeId id of this node, as it appears in the list of members
 * @param members initial members of the cluster, each written as id=host:port. Append /port to a
 *     member if the other nodes must reach its HTTP API on a different port than the port on which
 *     it listens
 * @param membersFile file that lists the members, used instead of varve.cluster.enabled and
 *     varve.cluster.members. When the file changes, the leader adds and removes members to match it
 * @param dir directory of the Raft log. The default is "raft" in varve.data-dir
 * @param electionTimeout how long a follower waits for a message from the leader before it starts
 *     an election
 * @param leaderLease whether the leader may serve reads for 100 ms after a majority has confirmed
 *     its leadership, without asking the majority again
 * @param stopTimeout how long a node that was told to stop keeps working while the other nodes
 *     would have no majority without it. A node that the members file no longer lists waits for its
 *     removal for this time or for one minute, whichever is longer
 * @param sslBundle name of the SSL bundle with which the nodes authenticate each other. It is
 *     required if a member has an address other than loopback, unless
 *     varve.cluster.allow-unencrypted is set
 * @param allowUnencrypted whether nodes may communicate without an SSL bundle on addresses other
 *     than loopback
 */
@ConfigurationProperties("varve.cluster")
public record ClusterProperties(
    @DefaultValue("false") boolean enabled,
    @DefaultValue("varve") String name,
    String nodeId,
    @DefaultValue List<String> members,
    @Nullable Path membersFile,
    @Nullable Path dir,
    @DefaultValue("1s") Duration electionTimeout,
    @DefaultValue("true") boolean leaderLease,
    @DefaultValue("0s") Duration stopTimeout,
    @Nullable String sslBundle,
    @DefaultValue("false") boolean allowUnencrypted) {
  public static final String ENABLED = "varve.cluster.enabled";
  public static final String MEMBERS_FILE = "varve.cluster.members-file";

  /** Lag behind the leader above which a node is not ready. */
  private static final Duration MAX_LAG = Duration.ofSeconds(10);

  /** How often the leader compares the stores of all nodes. */
  private static final Duration COMPARE_INTERVAL = Duration.ofHours(6);

  private static final Pattern MEMBER =
      Pattern.compile("([A-Za-z0-9_.-]{1,64})=(.+):([0-9]{1,5})(?:/([0-9]{1,5}))?");

  public ClusterProperties {
    var check = new ValueCheck("varve.cluster");
    check.matches("name", name, "[A-Za-z0-9_.-]{1,64}", "1 to 64 letters, digits, '_', '.' or '-'");
    check.required("node-id", nodeId, "the id of this node among the members");
    check.matches(
        "node-id", nodeId, "[A-Za-z0-9_.-]{1,64}", "1 to 64 letters, digits, '_', '.' or '-'");
    check.atLeast("election-timeout", electionTimeout, "50ms");
    check.atLeast("stop-timeout", stopTimeout, "0s");
  }

  /** Returns the settings of this node, with the members of the list or of the members file. */
  public ClusterSettings toSettings(StoreProperties store, int httpPort, SslBundles bundles) {
    return membersFile == null
        ? toSettings(store, parse(members, httpPort), null, certificates(bundles))
        : toSettings(store, readMembersFile(httpPort), certificates(bundles));
  }

  /** Returns the settings of this node, with the members of {@code file}. */
  public ClusterSettings toSettings(
      StoreProperties store, DesiredMembersFile file, @Nullable NodeCertificates certificates) {
    return toSettings(store, file.members(), file, certificates);
  }

  private ClusterSettings toSettings(
      StoreProperties store,
      List<Member> all,
      @Nullable DesiredMembersFile file,
      @Nullable NodeCertificates certificates) {
    if (store.wal().toDurability() != Durability.SYNC_ON_COMMIT) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.wal.sync",
          store.wal().sync(),
          "In a cluster every commit is synced: it must be \"commit\", and varve.wal.enabled"
              + " true.");
    }
    Member self = all.stream().filter(each -> each.id().equals(nodeId)).findFirst().orElse(null);
    try {
      return new ClusterSettings(
          name,
          nodeId,
          all,
          file,
          self == null ? null : bindAddress(self),
          self == null ? 0 : self.address().getPort(),
          directory(store),
          electionTimeout,
          MAX_LAG,
          leaderLease,
          COMPARE_INTERVAL,
          certificates == null ? null : certificates.forClusterPort());
    } catch (IllegalArgumentException e) {
      throw invalidMembers(all, "The members are invalid: " + e.getMessage() + ".");
    }
  }

  /** Returns the certificates of this node, or null if no SSL bundle is set. */
  public @Nullable NodeCertificates certificates(SslBundles bundles) {
    if (sslBundle == null) {
      return null;
    }
    Truststores.require(bundles.getBundle(sslBundle), "varve.cluster.ssl-bundle");
    return certificates(bundles, sslBundle);
  }

  /** Reads the certificates of a bundle, and rereads them whenever the bundle is updated. */
  public static NodeCertificates certificates(SslBundles bundles, String name) {
    NodeCertificates certificates = certificates(bundles.getBundle(name));
    bundles.addBundleUpdateHandler(
        name,
        updated -> {
          var next = updated.getManagers();
          certificates.rotate(next.getKeyManagers()[0], next.getTrustManagers()[0]);
        });
    return certificates;
  }

  /** Returns the certificates of a bundle that does not change. */
  public static NodeCertificates certificates(SslBundle bundle) {
    var managers = bundle.getManagers();
    return new NodeCertificates(
        bundle.getProtocol(), managers.getKeyManagers()[0], managers.getTrustManagers()[0]);
  }

  /**
   * Reads the members file, in which commas or line breaks separate the members, and {@code #}
   * begins a comment.
   */
  public DesiredMembersFile readMembersFile(int httpPort) {
    Path file = Objects.requireNonNull(membersFile);
    try {
      return new DesiredMembersFile(
          file,
          content -> {
            String text = TextReader.textOf(content, file.toString()).replaceAll("#.*", "");
            return parse(List.of(text.strip().split("\\s*[,\\r\\n][,\\s]*", -1)), httpPort);
          });
    } catch (IOException e) {
      throw invalidMembers(file, "The file cannot be read: " + e + ".");
    } catch (TextReader.NotTextException e) {
      throw invalidMembers(file, String.valueOf(e.getMessage()));
    }
  }

  private List<Member> parse(List<String> texts, int httpPort) {
    List<Member> all = texts.stream().map(text -> member(text, httpPort)).toList();
    if (texts.size() % 2 == 0) {
      throw invalidMembers(
          texts,
          "The number of members must be odd: a cluster with an even number"
              + " tolerates no more failures than a cluster with one member less.");
    }
    if (all.stream().map(Member::id).distinct().count() < all.size()) {
      throw invalidMembers(texts, "Each member needs a unique id.");
    }
    if (sslBundle == null && !allowUnencrypted) {
      all.forEach(ClusterProperties::requireLoopback);
    }
    return all;
  }

  private RuntimeException invalidMembers(@Nullable Object value, String reason) {
    return new InvalidConfigurationPropertyValueException(
        membersFile == null ? "varve.cluster.members" : MEMBERS_FILE, value, reason);
  }

  /** Returns the directory of the Raft log. */
  public Path directory(StoreProperties store) {
    return directory(store, dir == null ? "" : dir.toString());
  }

  /** Returns the directory of the Raft log. {@code dir} is empty if it is not set. */
  public static Path directory(StoreProperties store, String dir) {
    return dir.isEmpty() ? store.dataDir().resolve("raft") : Path.of(dir);
  }

  /**
   * Returns the address on which this node listens, or null for all addresses. All addresses are
   * used only if the settings allow connections beyond loopback. They are then used for a host name
   * other than localhost, which may resolve differently elsewhere or later, and for an address that
   * this machine lacks, which must belong to a proxy.
   */
  private @Nullable InetAddress bindAddress(Member self) {
    String host = self.address().getHostString();
    if (sslBundle == null && !allowUnencrypted) {
      return requireLoopback(self);
    }
    try {
      InetAddress address =
          host.equals("localhost") ? InetAddress.getLoopbackAddress() : InetAddress.ofLiteral(host);
      boolean isLocal =
          address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
      return isLocal ? address : null;
    } catch (IllegalArgumentException | SocketException _) {
      return null;
    }
  }

  @CanIgnoreReturnValue
  private static InetAddress requireLoopback(Member member) {
    String host = member.address().getHostString();
    InetAddress address = new InetSocketAddress(host, 0).getAddress();
    if (address == null || !address.isLoopbackAddress()) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.cluster.ssl-bundle",
          null,
          ("Node %s is at %s, which is not loopback. Without TLS, any client that reaches the"
                  + " cluster port can write to the store. Name an SSL bundle, or set"
                  + " varve.cluster.allow-unencrypted=true in a closed network.")
              .formatted(member.id(), host));
    }
    return address;
  }

  private Member member(String text, int httpPort) {
    Matcher parts = MEMBER.matcher(text.trim());
    if (!parts.matches()) {
      throw invalidMembers(text, "A member is written as id=host:port.");
    }
    String host = parts.group(2);
    int http = parts.group(4) == null ? httpPort : Integer.parseInt(parts.group(4));
    return new Member(
        parts.group(1),
        InetSocketAddress.createUnresolved(host, Integer.parseInt(parts.group(3))),
        host + ":" + http,
        parts.group(4) != null);
  }
}
