package io.varve.cluster.migration;

import io.varve.cluster.model.HttpAddress;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the HTTP address of a member that joined a cluster of Varve 0.4.0 or earlier. These
 * releases kept the address in unused fields of Ratis, where it stays while the node is a member.
 */
public final class StoredHttpAddress {
  private StoredHttpAddress() {}

  /** Returns the address in a member of a Raft configuration, or null if it has none. */
  public static @Nullable HttpAddress in(RaftPeer peer) {
    String http = peer.getDataStreamAddress();
    if (http == null || http.isEmpty()) {
      return null;
    }
    // The client address marks a stated address. 0.3.0 set no mark, but never guessed another host.
    String host = peer.getAddress().substring(0, peer.getAddress().lastIndexOf(':') + 1);
    return new HttpAddress(http, http.equals(peer.getClientAddress()) || !http.startsWith(host));
  }
}
