package io.varve.cluster.peer;

import io.varve.cluster.proto.PeerCall;
import java.net.InetAddress;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Channel;

/** Gives the tests of whole clusters access to the internals of this package. */
public final class PeerTestAccess {
  private PeerTestAccess() {}

  public static void overrideAddress(String host, InetAddress address) {
    PeerAddressResolver.put(host, address);
  }

  public static void removeAddress(String host) {
    PeerAddressResolver.remove(host);
  }

  /** Asks a follower to start an election. A call that is lost or refused is ignored. */
  public static void campaign(Channel channel, RaftPeerId id, long term) {
    var _ =
        new PeerStream(channel, id, false)
            .send(PeerCall.CAMPAIGN, term)
            .exceptionally(_ -> 0L)
            .join();
  }
}
