package io.varve.cluster.raft;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.ThrottledWarning;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.peer.PeerConnection;
import io.varve.cluster.peer.PeerRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for unreachable members at the addresses that an operator has given: in the settings of
 * this node, or when the member was added. Needs no leader. Used by one thread.
 */
public final class MemberLocator {
  private static final Logger log = LoggerFactory.getLogger(MemberLocator.class);

  private final ClusterSettings settings;
  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final PeerClient peerClient;
  private final ThrottledWarning warning = new ThrottledWarning(log);

  public MemberLocator(
      ClusterSettings settings, LocalRaftServer node, PeerRegistry peers, PeerClient peerClient) {
    this.settings = settings;
    this.node = node;
    this.peers = peers;
    this.peerClient = peerClient;
  }

  /** Waits up to a few seconds for each address that it tries. Throws {@code STORAGE_IO}. */
  public void runOnce() {
    node.addresses().storeHttp(Map.of()); // what handshakes have told

    List<String> failures = new ArrayList<>();
    for (RaftPeer member : node.members()) {
      PeerConnection peer = peers.get(member.getId());
      if (peer != null && !peer.isReachable()) {
        search(member, failures);
      }
    }
    if (failures.isEmpty()) {
      warning.clear();
    } else {
      warning.log(String.join(" ", failures));
    }
  }

  private void search(RaftPeer member, List<String> failures) {
    Member known = node.locate(member);
    List<Member> candidates =
        Stream.concat(settings.listed().stream(), Stream.of(node.addresses().asJoined(member)))
            .filter(each -> each.id().equals(known.id()) && !each.address().equals(known.address()))
            .toList();
    for (Member candidate : candidates) {
      try {
        Handshake there = peerClient.handshake(candidate);
        if (there.peerId().equals(member.getId())
            && node.addresses().update(candidate.toPeer(there.memberId()))) {
          log.info("Found node {}; this node uses that address from now on", candidate.describe());
          return;
        }
      } catch (IOException e) {
        if (settings.listed().contains(candidate)) {
          failures.add(
              "Cannot reach node %s, where the settings list it (%s). Start it, or check its address and its certificate."
                  .formatted(candidate.describe(), e.getMessage()));
        }
      }
    }
  }
}
