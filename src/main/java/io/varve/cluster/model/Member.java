package io.varve.cluster.model;

import java.net.InetSocketAddress;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A node of a cluster, as the others reach it.
 *
 * @param address where it listens for the other members
 * @param http where it serves the HTTP API: host and port
 */
public record Member(String id, InetSocketAddress address, String http) {
  /** Separates the id of a node from its incarnation, which names its disk; no id contains it. */
  private static final char INCARNATION_SEPARATOR = '~';

  /** Returns the id by which Ratis knows the node {@code id} with this incarnation. */
  public static RaftPeerId peerId(String id, String incarnation) {
    return RaftPeerId.valueOf(id + INCARNATION_SEPARATOR + incarnation);
  }

  /** Returns the id of the node with this Ratis id. */
  public static String idOf(RaftPeerId peer) {
    return idOf(peer.toString());
  }

  /** Returns the id of the node with this Ratis id; empty for the empty one of an unknown node. */
  public static String idOf(String peer) {
    int end = peer.indexOf(INCARNATION_SEPARATOR);
    return end < 0 ? peer : peer.substring(0, end);
  }

  /**
   * Returns this member as a Ratis peer. Ratis stores the addresses of all members on each of them.
   */
  public RaftPeer toPeer(String incarnation) {
    return RaftPeer.newBuilder()
        .setId(peerId(id, incarnation))
        .setAddress(address)
        .setDataStreamAddress(http) // a protocol of Ratis that is not used here
        .build();
  }

  /**
   * Returns the member of a Ratis peer. Leaves the address unresolved: it may change, and a name
   * server may not respond.
   */
  public static Member of(RaftPeer peer) {
    String address = peer.getAddress();
    int colon = address.lastIndexOf(':');
    return new Member(
        idOf(peer.getId()),
        InetSocketAddress.createUnresolved(
            address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
        peer.getDataStreamAddress());
  }

  /** Returns the id and the cluster address for a message, as in {@code n2 at 10.0.0.2:9600}. */
  public String describe() {
    return id + " at " + address.getHostString() + ":" + address.getPort();
  }

  /** Returns the member as it is written in the settings. */
  @Override
  public String toString() {
    return id + "=" + address.getHostString() + ":" + address.getPort() + "/" + http;
  }
}
