package io.varve.cluster.peer;

import io.varve.cluster.model.Member;
import io.varve.cluster.proto.PeerCall;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;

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
    var _ = new PeerStream(channel, id).send(PeerCall.CAMPAIGN, term).exceptionally(_ -> 0L).join();
  }

  /**
   * Starts a server at the address of a member, which knows only the handshake of version 0.4.0.
   */
  public static Server startOldNode(Member member) throws IOException {
    var service = ServerServiceDefinition.builder(PeerMethod.OLD_HANDSHAKE.getServiceName());
    service.addMethod(
        PeerMethod.OLD_HANDSHAKE,
        ServerCalls.asyncUnaryCall(
            (request, response) -> {
              response.onNext(request);
              response.onCompleted();
            }));
    var address =
        new InetSocketAddress(member.address().getHostString(), member.address().getPort());
    return NettyServerBuilder.forAddress(address).addService(service.build()).build().start();
  }
}
