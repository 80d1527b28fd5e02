package io.varve.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.Quorum;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.PeerCall;
import java.net.ConnectException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** The other members of the cluster, each as a {@link PeerConnection}. Thread-safe. */
public final class PeerRegistry implements AutoCloseable {
  private final RaftPeerId self;
  private final PeerClient peerClient;
  private final Consumer<RaftPeerId> onReturn;
  private final Runnable onRefusal;

  /** Replaced as a whole, under the lock. */
  private volatile Map<RaftPeerId, PeerConnection> connected = Map.of();

  @GuardedBy("this")
  private boolean isClosed;

  /**
   * Creates an empty registry. {@code onReturn} is called when a member responds again after it was
   * unreachable, and {@code onRefusal} when its port begins to refuse connections.
   */
  public PeerRegistry(
      RaftPeerId self, PeerClient peerClient, Consumer<RaftPeerId> onReturn, Runnable onRefusal) {
    this.self = self;
    this.onReturn = onReturn;
    this.onRefusal = onRefusal;
    this.peerClient = peerClient;
  }

  /**
   * Connects to the members that are new, and disconnects from the members that have gone or moved.
   */
  public synchronized void update(
      Collection<RaftPeer> members, Function<RaftPeer, Member> locator) {
    Map<RaftPeerId, PeerConnection> gone = new HashMap<>(connected);
    Map<RaftPeerId, PeerConnection> next = new HashMap<>();
    for (RaftPeer member : members) {
      RaftPeerId id = member.getId();
      if (isClosed || id.equals(self) || next.containsKey(id)) {
        continue;
      }
      Member located = locator.apply(member);
      PeerConnection known = gone.get(id);
      boolean isKnown = known != null && known.member().address().equals(located.address());
      next.put(
          id,
          isKnown
              ? gone.remove(id)
              : new PeerConnection(id, located, peerClient, onReturn, onRefusal));
    }
    connected = Map.copyOf(next);
    gone.values().forEach(PeerConnection::close);
  }

  /** The profiles that the members have last reported, including members that are down. */
  public List<NodeProfile> profiles() {
    return connected.values().stream().map(PeerConnection::profile).toList();
  }

  /** Returns the connection to a member; null for this node and for an unknown member. */
  public @Nullable PeerConnection get(RaftPeerId id) {
    return connected.get(id);
  }

  /**
   * Calls a member; the response is {@link PeerStream#NONE} if this node does not know the member
   * yet.
   */
  public CompletableFuture<Long> call(RaftPeerId id, PeerCall call, long term) {
    PeerConnection peer = get(id);
    return peer == null
        ? CompletableFuture.completedFuture(PeerStream.NONE)
        : peer.call(call, term);
  }

  /**
   * Passes the call of a client to the node {@code id}. Throws if that node is known to be down.
   */
  public ForwardedCall forward(String id, ForwardRequest.Builder request) throws ConnectException {
    ForwardingStream stream = named(id).findAny().map(PeerConnection::forwarding).orElse(null);
    if (stream == null) {
      throw ForwardingStream.notSent();
    }
    return stream.start(request);
  }

  /** Whether the node {@code id} has responded to its last probe. */
  public boolean responds(String id) {
    return named(id).anyMatch(peer -> peer.handshake() != null);
  }

  /** The newest on-disk format that a member reads; 0 unless it has responded to its last probe. */
  public int formatReadBy(RaftPeerId id) {
    PeerConnection peer = get(id);
    Handshake last = peer == null ? null : peer.handshake();
    return last == null || !last.peerId().equals(id) ? 0 : last.storeFormat();
  }

  /** The smallest heap that another member has reported, even if it is down now. */
  public long smallestHeapBytes() {
    return profiles().stream().mapToLong(NodeProfile::heapBytes).reduce(Long.MAX_VALUE, Math::min);
  }

  /** Whether a member is too old, so that this node exchanges no Raft requests with it. */
  public boolean isOutdated(RaftPeerId id) {
    PeerConnection peer = get(id);
    return peer != null && peer.refusal() != null;
  }

  /** Returns the reason and the remedy for each member that {@link #isOutdated}. */
  public List<String> refusals() {
    return connected.values().stream()
        .map(PeerConnection::refusal)
        .filter(Objects::nonNull)
        .sorted()
        .toList();
  }

  /** Opens the connections for calls, so that a failover waits for no TLS handshake. */
  public void connectAll() {
    for (PeerConnection peer : connected.values()) {
      if (peer.handshake() != null) {
        var _ = peer.call(PeerCall.TERM, 0);
        var _ = peer.forwarding();
      }
    }
  }

  /** Whether the probes get through to enough members for a majority together with this node. */
  public boolean reachesMajority() {
    Collection<PeerConnection> all = connected.values();
    return 1 + all.stream().filter(PeerConnection::isReachable).count()
        >= Quorum.majorityOf(1 + all.size());
  }

  /** Whether a member does not respond to probes. A node that is being added is not probed yet. */
  public boolean isUnreachable(RaftPeerId id) {
    PeerConnection peer = get(id);
    return peer != null && !peer.isReachable();
  }

  /** Records that a call has come from {@code address}, in the name of the node {@code id}. */
  public void recordCaller(String id, InetAddress address) {
    named(id).forEach(peer -> peer.recordCaller(address));
  }

  /** Takes a handshake that is newer than the last probe of its node. */
  public void refresh(Handshake newer) {
    PeerConnection peer = get(newer.peerId());
    if (peer != null) {
      peer.refresh(newer);
    }
  }

  /** Lets the probes run less often while the cluster is idle. */
  public void setIdle(boolean isIdle) {
    connected.values().forEach(peer -> peer.setIdle(isIdle));
  }

  private Stream<PeerConnection> named(String id) {
    return connected.values().stream().filter(peer -> peer.member().id().equals(id));
  }

  /** The latest handshakes of the members that respond. */
  public List<Handshake> handshakes() {
    return connected.values().stream()
        .map(PeerConnection::handshake)
        .filter(Objects::nonNull)
        .toList();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    connected.values().forEach(PeerConnection::close);
    connected = Map.of();
  }
}
