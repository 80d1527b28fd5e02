package io.varve.cluster.model;

import java.net.InetSocketAddress;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A node of a cluster, with the addresses at which the other nodes reach it.
 *
 * @param address where it listens for the other members
 * @param http where it serves the HTTP API: host and port
 * @param isHttpStated whether an operator has specified {@code http}; otherwise the port is a
 *     guess, and is replaced by the port that the node reports
 */
public record Member(String id, InetSocketAddress address, String http, boolean isHttpStated) {
  /**
   * Separates the id of a node from its incarnation, which identifies the disk of the node. No id
   * contains this separator.
   */
  private static final char INCARNATION_SEPARATOR = '~';

  /** Creates a member whose HTTP port is a guess. */
  public Member(String id, InetSocketAddress address, String http) {
    this(id, address, http, false);
  }

  /**
   * Returns the port of {@link #http}. The address must include a port, which is true for all
   * members that come from the settings.
   */
  public int httpPort() {
    return Integer.parseInt(http.substring(http.lastIndexOf(':') + 1));
  }

  /**
   * Returns this member as the cluster records it when the node joins and reports {@code port},
   * which is 0 if the node reports no port. If the specified HTTP address equals the address that
   * the node reports anyway, the address is not fixed, and follows later reports of the node.
   */
  public Member joiningWith(int port) {
    boolean differs = isHttpStated && !http.equals(httpAt(port));
    return port == 0 || differs ? this : new Member(id, address, httpAt(port));
  }

  /**
   * Returns this recorded member with the HTTP address that applies while the node reports {@code
   * port}, which is 0 if the node reports no port. The address is unchanged if an operator
   * specified it when the node joined, or specifies it in {@code listed}.
   */
  public Member reporting(int port, List<Member> listed) {
    boolean stays =
        port == 0
            || isHttpStated
            || listed.stream()
                .anyMatch(
                    each -> each.isHttpStated && each.id.equals(id) && each.http.equals(http));
    return stays ? this : new Member(id, address, httpAt(port));
  }

  private String httpAt(int port) {
    return address.getHostString() + ":" + port;
  }

  /** Returns the id of the node {@code id} together with its disk. */
  public static String memberId(String id, String incarnation) {
    return id + INCARNATION_SEPARATOR + incarnation;
  }

  /** Returns the id of the node with this Ratis id. */
  public static String idOf(RaftPeerId peer) {
    return idOf(peer.toString());
  }

  /**
   * Returns the id of the node with this Ratis id. For the empty Ratis id of an unknown node, the
   * result is empty.
   */
  public static String idOf(String peer) {
    int end = peer.indexOf(INCARNATION_SEPARATOR);
    return end < 0 ? peer : peer.substring(0, end);
  }

  /** Whether a Ratis id belongs to the disk with this incarnation. */
  public static boolean hasIncarnation(String peer, String incarnation) {
    return peer.endsWith(INCARNATION_SEPARATOR + incarnation);
  }

  /** Returns this member as a Ratis peer, which has no field for the HTTP address. */
  public RaftPeer toPeer(String memberId) {
    return RaftPeer.newBuilder().setId(memberId).setAddress(address).build();
  }

  public HttpAddress httpAddress() {
    return new HttpAddress(http, isHttpStated);
  }

  /**
   * Returns the member of a Ratis peer. Leaves the address unresolved, because the address may
   * change, and a name server may not respond.
   */
  public static Member of(RaftPeer peer, HttpAddress http) {
    return new Member(
        idOf(peer.getId()), parseAddress(peer.getAddress()), http.hostAndPort(), http.isStated());
  }

  /** Returns the unresolved address that Ratis writes as {@code HOST:PORT}. */
  public static InetSocketAddress parseAddress(String address) {
    int colon = address.lastIndexOf(':');
    return InetSocketAddress.createUnresolved(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }

  /**
   * Returns this member at another address. Its HTTP API moves too, unless it has a host of its
   * own.
   */
  public Member at(InetSocketAddress moved) {
    String host = address.getHostString();
    String movedHttp =
        http.startsWith(host + ":") ? moved.getHostString() + http.substring(host.length()) : http;
    return new Member(id, moved, movedHttp, isHttpStated);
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
