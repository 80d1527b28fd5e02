package io.varve.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.migration.VersionCheck.OutdatedException;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.proto.PeerCall;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to another member, which is probed twice a second unless the cluster is idle.
 * Thread-safe.
 */
public final class PeerConnection implements AutoCloseable {
  /*
   * TCP and gRPC wait ever longer before they retry a connection that has failed, and stay with the
   * address that they have resolved. So each probe after a failed probe uses a new connection, and
   * when a probe succeeds, all connections to the member are replaced.
   *
   * A name server may still give the old address of a member that has moved. But the member probes
   * this node too, so after a failed probe it is looked for at the address that it calls from.
   */
  private static final Logger log = LoggerFactory.getLogger(PeerConnection.class);

  private static final Duration PROBE_PAUSE = Duration.ofMillis(500);
  private static final Duration IDLE_PROBE_PAUSE = Duration.ofMillis(2_500);

  /**
   * The pause after the first failure. A process that ends resets a probe, and refuses the next.
   */
  private static final Duration FIRST_RETRY_PAUSE = Duration.ofMillis(25);

  /** A connection on which calls fail for this long is replaced. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** How long the JVM's cache of names may take to show a new address. */
  private static final Duration NAME_CACHE_TIMEOUT = Duration.ofMillis(1500);

  private static final Duration NAME_CACHE_POLL = Duration.ofMillis(50);

  private final RaftPeerId id;
  private final Member member;
  private final PeerClient peerClient;
  private final Consumer<RaftPeerId> onReturn;
  private final Runnable onRefusal;
  private final Thread probing;

  /** The channel for calls. Calls are small, and must not wait behind a probe, which is large. */
  @GuardedBy("this")
  private @Nullable ManagedChannel calls;

  /** The stream for forwarded calls of clients, which may be large. */
  @GuardedBy("this")
  private @Nullable ForwardingStream forwarding;

  /** The stream on {@link #calls}. */
  @GuardedBy("this")
  private @Nullable PeerStream stream;

  /** When {@link #calls} was opened, or a call on it last succeeded. */
  @GuardedBy("this")
  private long lastSuccessNanos;

  @GuardedBy("this")
  private boolean isClosed;

  private volatile @Nullable Handshake handshake;
  private volatile boolean isReachable = true;
  private volatile boolean isIdle;
  private volatile int httpPort;
  private volatile NodeProfile profile = NodeProfile.NONE;

  /** Ends the pause between two probes. */
  private final Semaphore wakeUp = new Semaphore(0);

  /** When the port began to refuse connections; null unless it has refused the last probe. */
  private volatile @Nullable Long refusedNanos;

  private volatile @Nullable String refusal;

  /**
   * The address from which the last call in the member's name came. Cleared once the member has
   * been looked for at that address.
   */
  private final AtomicReference<@Nullable InetAddress> calledFrom = new AtomicReference<>();

  /**
   * Creates the connections and starts to probe. {@code onReturn} runs when the member is reachable
   * again, and {@code onRefusal} when its port begins to refuse connections.
   */
  PeerConnection(
      RaftPeerId id,
      Member member,
      PeerClient peerClient,
      Consumer<RaftPeerId> onReturn,
      Runnable onRefusal) {
    this.id = id;
    this.member = member;
    this.peerClient = peerClient;
    this.onReturn = onReturn;
    this.onRefusal = onRefusal;
    this.probing = Thread.ofVirtual().name("varve-probe-" + member.id()).unstarted(this::probe);
    probing.start();
  }

  /** The response to the last probe; null if there was none. */
  public @Nullable Handshake handshake() {
    return handshake;
  }

  /** The HTTP port that the member has last reported, even if it is down now; 0 if none. */
  public int httpPort() {
    return httpPort;
  }

  /** The profile that the member has last reported, even if it is down now. */
  NodeProfile profile() {
    return profile;
  }

  /** How long the port of the member has refused connections; null if it does not refuse them. */
  public @Nullable Duration refusingFor() {
    Long sinceNanos = refusedNanos;
    return sinceNanos == null ? null : Duration.ofNanos(System.nanoTime() - sinceNanos);
  }

  public Member member() {
    return member;
  }

  void recordCaller(InetAddress from) {
    calledFrom.set(from);
    // Only a refusing port shows a restart. Two nodes that reject each other must not speed up.
    if (refusedNanos != null) {
      wakeUp.release();
    }
  }

  void refresh(Handshake newer) {
    if (isReachable) {
      handshake = newer;
    }
  }

  void setIdle(boolean isIdleNow) {
    boolean wasIdle = isIdle;
    isIdle = isIdleNow;
    if (wasIdle && !isIdleNow) {
      wakeUp.release();
    }
  }

  private void pause() throws InterruptedException {
    if (wakeUp.tryAcquire(
        (isIdle ? IDLE_PROBE_PAUSE : PROBE_PAUSE).toNanos(), TimeUnit.NANOSECONDS)) {
      var _ = wakeUp.drainPermits();
    }
  }

  /** False if the last probe has failed. */
  public boolean isReachable() {
    return isReachable;
  }

  CompletableFuture<Long> call(PeerCall call, long term) {
    PeerStream open = stream();
    return open == null
        ? CompletableFuture.completedFuture(PeerStream.NONE)
        : open.send(call, term).whenComplete((_, error) -> recordResult(error));
  }

  /**
   * Why the member was too old at its last handshake, even if it is down now; null if it was not.
   */
  @Nullable String refusal() {
    return refusal;
  }

  /**
   * Returns the stream for the calls of clients, which connects at once; null if the member is
   * down.
   */
  synchronized @Nullable ForwardingStream forwarding() {
    if (!isReachable || isClosed) {
      return null;
    }
    if (forwarding == null || forwarding.isRetired()) {
      ManagedChannel channel = peerClient.channelTo(member);
      forwarding = new ForwardingStream(channel, channel::shutdownNow);
    }
    return forwarding;
  }

  private synchronized @Nullable PeerStream stream() {
    if (isClosed) {
      return null;
    }
    if (calls == null) {
      calls = peerClient.channelTo(member);
      lastSuccessNanos = System.nanoTime();
    }
    if (stream == null || !stream.isOpen()) {
      stream = new PeerStream(calls, id);
    }
    return stream;
  }

  /**
   * Records the result of a call. A firewall may drop only the connection for calls, because that
   * connection is idle while there are no reads.
   */
  private synchronized void recordResult(@Nullable Throwable error) {
    if (error == null) {
      lastSuccessNanos = System.nanoTime();
    } else if (System.nanoTime() - lastSuccessNanos > CONNECT_TIMEOUT.toNanos()) {
      disconnect();
    }
  }

  /** Disconnects after the calls in flight have ended. The next call opens a new connection. */
  private synchronized void disconnect() {
    if (forwarding != null) {
      forwarding.retire();
      forwarding = null;
    }
    ManagedChannel channel = calls;
    if (channel != null) {
      CompletableFuture.delayedExecutor(PeerStream.TIMEOUT_MS, TimeUnit.MILLISECONDS)
          .execute(channel::shutdownNow);
      calls = null;
      stream = null;
    }
  }

  private void probe() {
    try {
      while (true) {
        try {
          probeUntilFailure();
        } catch (OutdatedException e) {
          refuse(e);
        } catch (IOException | RuntimeException e) {
          recordFailure(e);
        }
        boolean isFirstFailure = isReachable;
        handshake = null;
        isReachable = false;
        disconnect();
        if (!resolveToCaller()) {
          Thread.sleep(FIRST_RETRY_PAUSE);
          if (!isFirstFailure) {
            pause();
          }
        }
      }
    } catch (InterruptedException _) {
      // It is closed.
    }
  }

  private void refuse(OutdatedException outdated) {
    String reason =
        "This node refuses the member %s, because %s."
            .formatted(member.id(), outdated.getMessage());
    if (!reason.equals(refusal)) {
      log.error(reason);
    }
    refusal = reason;
    refusedNanos = null;
  }

  private void recordFailure(Exception failure) {
    if (isReachable && !Thread.currentThread().isInterrupted()) {
      log.info(
          "Cannot reach node {} ({}); retrying every {} ms. Unless it was stopped on purpose, check"
              + " its process and the network",
          member.describe(),
          failure.getMessage(),
          PROBE_PAUSE.toMillis());
    }
    log.debug("The probe of node {} has failed", member.describe(), failure);
    if (!(Status.fromThrowable(failure).getCause() instanceof ConnectException)) {
      refusedNanos = null;
    } else if (refusedNanos == null) {
      refusedNanos = System.nanoTime();
      onRefusal.run();
    }
  }

  /** Resolves the member's name to the address of its last call, if it responds there. */
  private boolean resolveToCaller() throws InterruptedException {
    String host = member.address().getHostString();
    InetAddress address = calledFrom.getAndSet(null);
    if (address == null) {
      PeerAddressResolver.remove(host);
      return false;
    }
    // The call may have come through a proxy, or another node may have that address by now.
    if (NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host)
        || resolvesTo(address)
        || !peerClient.isAt(member, address)) {
      return false;
    }
    PeerAddressResolver.put(host, address);
    long deadlineNanos = System.nanoTime() + NAME_CACHE_TIMEOUT.toNanos();
    while (!resolvesTo(address) && System.nanoTime() - deadlineNanos < 0) {
      Thread.sleep(NAME_CACHE_POLL);
    }
    return true;
  }

  private boolean resolvesTo(InetAddress address) {
    try {
      return InetAddress.getByName(member.address().getHostString()).equals(address);
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private void probeUntilFailure() throws IOException, InterruptedException {
    ManagedChannel channel = peerClient.channelTo(member);
    try {
      var isWatched = new AtomicBoolean();
      while (true) {
        Handshake response = peerClient.probe(channel);
        if (!response.nodeId().equals(member.id())) {
          throw new IOException("node " + response.nodeId() + " responds at that address");
        }
        httpPort = response.httpPort();
        profile = response.profile();
        refusal = null;
        handshake = response;
        refusedNanos = null;
        calledFrom.set(null);
        if (!isReachable) {
          log.info("Node {} is reachable again", member.describe());
          isReachable = true;
          disconnect();
          onReturn.accept(id);
        }
        if (!isWatched.getAndSet(true)) {
          channel.notifyWhenStateChanged(
              ConnectivityState.READY,
              () -> {
                isWatched.set(false);
                wakeUp.release();
              });
        }
        pause();
      }
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    probing.interrupt();
    disconnect();
  }
}
