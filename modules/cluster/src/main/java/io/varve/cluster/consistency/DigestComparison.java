package io.varve.cluster.consistency;

import io.varve.cluster.model.Quorum;
import io.varve.model.Revision;
import io.varve.mvcc.read.StateDigest;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The digests of the stores of all members at one revision, and the verdicts that follow from the
 * digests.
 *
 * @param nodes every member of the cluster, including members without a digest
 */
public record DigestComparison(Revision revision, List<Node> nodes) {
  /**
   * The digest of one member.
   *
   * @param digest null if the node has not computed a digest
   * @param problem why the node has no digest; null if it has a digest
   * @param needsRepair whether the node has no digest because it reports that its store is corrupt
   *     or in quarantine
   */
  public record Node(
      String id, @Nullable StateDigest digest, @Nullable String problem, boolean needsRepair) {
    /** Returns the digest or the problem, as a sentence for the log. */
    @Override
    public String toString() {
      return digest == null
          ? "Node %s has no digest: %s".formatted(id, problem)
          : "Node %s has %s keys with the digest %s.".formatted(id, digest.keys(), digest.sha256());
    }
  }

  /** The result of a comparison for one node. Nodes send each other these names. */
  public enum Verdict {
    /** The node has the digest of the majority. */
    AGREES,
    /** The majority has another digest, so the node replaces its store. */
    DIFFERS,
    /** The node has a digest, but there is no majority to compare it with. */
    UNDECIDED,
    /** The node has no digest, which says nothing about its store. */
    UNAVAILABLE
  }

  public DigestComparison {
    nodes = List.copyOf(nodes);
  }

  /** Returns the digest that more than half of all members have, or null if there is none. */
  public @Nullable StateDigest majority() {
    return digests().stream()
        .filter(digest -> having(digest).size() >= Quorum.majorityOf(nodes.size()))
        .findFirst()
        .orElse(null);
  }

  /** Returns the verdict on one of the {@link #nodes}. */
  public Verdict verdict(Node node) {
    if (node.digest() == null) {
      return Verdict.UNAVAILABLE;
    }
    StateDigest majority = majority();
    if (majority == null) {
      return Verdict.UNDECIDED;
    }
    return majority.equals(node.digest()) ? Verdict.AGREES : Verdict.DIFFERS;
  }

  /**
   * Returns the ids of the nodes from which a repair may take a copy. These are the nodes of the
   * majority. If all other members need a repair, a minority whose digests agree is also accepted,
   * because a cluster with two corrupt nodes of three could otherwise never recover. A minority is
   * not accepted if a member is merely absent, because that member may have a store that
   * contradicts the minority.
   */
  List<String> sources() {
    List<StateDigest> digests = digests();
    boolean isNoneAbsent =
        nodes.stream().allMatch(node -> node.digest() != null || node.needsRepair());
    StateDigest trusted = digests.size() == 1 && isNoneAbsent ? digests.getFirst() : majority();
    return trusted == null ? List.of() : having(trusted);
  }

  private List<StateDigest> digests() {
    return nodes.stream().map(Node::digest).filter(Objects::nonNull).distinct().toList();
  }

  private List<String> having(StateDigest digest) {
    return nodes.stream().filter(node -> digest.equals(node.digest())).map(Node::id).toList();
  }
}
