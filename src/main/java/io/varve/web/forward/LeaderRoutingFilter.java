package io.varve.web.forward;

import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.LeaderWait;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.evm.Chain;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.store.MvccTransactionManager;
import io.varve.web.http.ForwardingHeaders;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.RawRequestPath;
import io.varve.web.idempotency.CallId;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.RestCall;
import io.varve.web.request.ServedBy;
import io.varve.web.routing.DataCallRouter;
import io.varve.web.routing.Placement;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.catalina.connector.ClientAbortException;
import org.jspecify.annotations.Nullable;

/**
 * Routes each request to a node that can serve it. Any response may imply that it reflects the
 * current state, even a failed comparison or a replayed response. Every API request therefore waits
 * until this node's store is current, unless the request concerns only this node or accepts an
 * older state. Each handler declares with {@link ServedBy} whether it needs the leader.
 */
public final class LeaderRoutingFilter implements ApiFilter {
  /** The header with the maximum age of the state that was read. */
  static final String LAG = "Varve-Lag";

  private static final String BACKUP_PATH = "/v1/admin/backup";

  private static final Pattern REVISION = Pattern.compile("[0-9]{1,16}");

  /** How long to wait for a revision before the request is forwarded to the leader. */
  private static final Duration REVISION_TIMEOUT = Duration.ofSeconds(1);

  /** A short wait for a failed node, which recovers either at once or only with its disk. */
  private static final Duration OUT_OF_SERVICE_TIMEOUT = Duration.ofSeconds(1);

  /** How long after a confirmation of its leadership a node expects its commits to succeed. */
  private static final long TRUST_NANOS = Duration.ofMillis(50).toNanos();

  /** The estimated heap of a connection to the leader. */
  private static final int CONNECTION_BYTES = 32 << 10;

  private final ClusterNode node;
  private final MvccTransactionManager transactions;
  private final RequestForwarder forwarder;
  private final DataCallRouter router;
  private volatile long confirmedNanos = System.nanoTime() - TRUST_NANOS;

  LeaderRoutingFilter(
      ClusterNode node,
      MvccTransactionManager transactions,
      RequestForwarder forwarder,
      DataCallRouter router) {
    this.router = router;
    this.node = node;
    this.transactions = transactions;
    this.forwarder = forwarder;
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    boolean isServedHere;
    try {
      isServedHere = route(request);
    } catch (ClientAbortException _) {
      return; // the client is gone, or so slow that the server itself responds
    }
    if (isServedHere) {
      chain.proceed(response);
    }
  }

  private boolean route(ApiRequest request) throws IOException {
    if (request.area() == RawRequestPath.Area.API) {
      return route(request.call(), router.placementOf(request));
    }
    if (request.area() == RawRequestPath.Area.HEALTH
        && request.getHeader(ForwardingHeaders.PROBE) != null) {
      request.call().setHeader(ForwardingHeaders.PROCESS, node.processId());
    }
    // The routing decodes a path and drops its parameters, and may then find a call of the API.
    boolean isPlain = request.getRequestURI().chars().noneMatch(c -> c == '%' || c == ';');
    return isPlain
        || request.area() != RawRequestPath.Area.OTHER
        || route(request.call(), Placement.DEFAULT);
  }

  /** Returns true if this node must serve the call, or false if another node has served it. */
  public boolean route(ApiCall call, Placement placement) throws IOException {
    if (needsNoBarrier(call)) {
      return true;
    }
    LeaderWait wait = LeaderWait.begin();
    try {
      if (placement.node() != ServedBy.Node.LOCAL
          && placement.node() != ServedBy.Node.LEADER_DIRECTLY
          && call.isRead()
          && call.isOfApi()
          && allowsLocalRead(call)) {
        return true;
      }
      switch (placement.node()) {
        case LOCAL -> {}
        case LOCAL_CURRENT -> awaitCurrent(wait);
        case LEADER_DIRECTLY -> requireLeader(wait);
        case LEADER, ANY_CURRENT -> {
          return forwardIfNeeded(call, placement, wait);
        }
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
  }

  /**
   * Whether a call can run here without the read barrier. A put or a delete with a call id reveals
   * the keys only after its own commit, even if it is refused, and that commit fails unless this
   * node leads. A node that may be cut off still asks first, so that the outcome of the write is
   * known.
   */
  public boolean needsNoBarrier(ApiCall call) {
    return System.nanoTime() - confirmedNanos < TRUST_NANOS
        && !call.isRead()
        && call.header(CallId.HEADER) != null
        && call.path().startsWith("/v1/kv")
        && node.takesCommits();
  }

  /** Requires this node to be the leader, because a WebSocket cannot be forwarded. */
  private void requireLeader(LeaderWait wait) throws InterruptedException {
    while (!node.awaitCurrentAsLeader()) {
      Member leader = node.leader();
      if (leader != null && !leader.id().equals(node.nodeId())) {
        throw StoreErrors.unavailable(
            "Only the leader serves a WebSocket. Connect to node " + leader.id() + ".");
      }
      pause(wait);
    }
  }

  private void awaitCurrent(LeaderWait wait) throws InterruptedException {
    while (!node.awaitCurrent()) {
      pause(wait);
    }
  }

  /** Whether a read asks for a state that this node has. Invalid queries are refused later. */
  private boolean allowsLocalRead(ApiCall call) throws InterruptedException {
    // A backup file is how an operator saves the store of a node whose cluster is gone.
    boolean isBackup = call.path().equals(BACKUP_PATH);
    if (!(isBackup ? node.hasTrustedStore() : node.servesLocalReads())) {
      return false;
    }
    String consistency = value(call, QueryParameters.CONSISTENCY);
    String atLeast = value(call, QueryParameters.AT_LEAST);
    if (QueryParameters.LOCAL.equals(consistency) && (atLeast == null || hasReached(atLeast))) {
      call.setHeader(LAG, Duration.ofMillis(node.status().lagMs()).toString());
      return true;
    }
    // Every node that has a revision has all of it.
    String revision = value(call, QueryParameters.REVISION);
    revision =
        revision == null && consistency == null && !node.isClockSkewed() ? atLeast : revision;
    return revision != null && hasReached(revision);
  }

  private boolean hasReached(String revision) throws InterruptedException {
    try {
      return REVISION.matcher(revision).matches()
          && transactions.awaitVisible(new Revision(Long.parseLong(revision)), REVISION_TIMEOUT);
    } catch (StoreException | IllegalArgumentException _) {
      return false; // the store here is being opened again, or no store has such a revision
    }
  }

  /**
   * Returns a parameter as it was sent, or null. The parameters that are read here need no
   * decoding.
   */
  private static @Nullable String value(ApiCall call, String name) {
    String query = call.queryString();
    for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
      if (parameter.startsWith(name + "=")) {
        return parameter.substring(name.length() + 1);
      }
    }
    return null;
  }

  /**
   * Forwards a request to the leader if necessary. Returns true if this node can serve the request
   * itself, or false after the leader's response has been sent.
   */
  private boolean forwardIfNeeded(ApiCall call, Placement placement, LeaderWait wait)
      throws IOException, InterruptedException {
    ForwardedRequest forwarded = null;
    while (true) {
      if (isServedLocally(placement.node() == ServedBy.Node.ANY_CURRENT)) {
        return true;
      }
      if (call.header(ForwardingHeaders.FORWARDED_BY) != null) {
        if (node.isAboutToLead() && !isOverdue(wait)) {
          Thread.sleep(LeaderWait.MIN_PAUSE); // repeated requests would slow the new leader down
          continue;
        }
        call.setHeader(
            ForwardingHeaders.NOT_LEADING, "true"); // the other node has newer information
        throw unavailable();
      }
      Member leader = node.leader();
      if (leader != null && !leader.id().equals(node.nodeId())) {
        call.caller().markAuthorized(); // the leader asks what the caller may do
        if (forwarded == null) {
          forwarded = forwarder.accept(call, placement.forwarding(), wait.startedNanos());
          if (!forwarded.canShare() && !(call instanceof RestCall)) {
            call.budget().add(CONNECTION_BYTES); // the limit on connections does not bound frames
          }
        }
        if (send(forwarded, leader)) {
          return false;
        }
        String obstacle = forwarded.obstacle();
        if (obstacle != null && isOverdue(wait)) {
          throw StoreErrors.unavailable(
              "The request was not sent, because this node cannot reach the leader %s (%s). Try another node, and check varve member ls."
                  .formatted(leader.id(), obstacle));
        }
      }
      pause(wait);
    }
  }

  private boolean send(ForwardedRequest request, Member leader)
      throws IOException, InterruptedException {
    BooleanSupplier isLeader = () -> leader.equals(node.leader());
    boolean isShared = request.canShare() && node.takesHttpCalls(leader.id());
    return isShared
        ? new SharedForwarding(node, request, isLeader).sendTo(leader)
        : forwarder.send(request, leader, isLeader);
  }

  /** A follower with a wrong clock would hide keys that have not expired, or show expired keys. */
  private boolean isServedLocally(boolean isFollowerRead) throws InterruptedException {
    if (isFollowerRead && !node.isClockSkewed()) {
      return node.awaitCurrent();
    }
    boolean leads = node.awaitCurrentAsLeader();
    if (leads) {
      confirmedNanos = System.nanoTime();
    }
    return leads;
  }

  /**
   * Waits before the next attempt. Throws {@code STORE_UNAVAILABLE} if no time is left, or if this
   * node is forming the cluster, which takes as long as copying its store to the other nodes.
   */
  private void pause(LeaderWait wait) throws InterruptedException {
    if (node.isFormingCluster() || isOverdue(wait)) {
      throw unavailable();
    }
    Thread.sleep(wait.nextPause());
  }

  /**
   * Whether a request should wait no longer. Behind a load balancer, a node that is cut off still
   * gets requests.
   */
  private boolean isOverdue(LeaderWait wait) {
    return node.isCutOff()
        || wait.isOverdue()
        || (node.state().isOutOfService() && wait.elapsed().compareTo(OUT_OF_SERVICE_TIMEOUT) >= 0);
  }

  private StoreException unavailable() {
    MemberState state = node.state();
    if (state.isOutOfService() || state == MemberState.LAGGING) {
      return StoreErrors.unavailable("This node is " + state + ". Try another node.");
    }
    String awaited = node.awaited();
    if (awaited != null) {
      return StoreErrors.unavailable(awaited + " Try again.");
    }
    return StoreErrors.unavailable(
        node.leader() == null
            ? "The cluster has no leader at the moment. Try again."
            : "This node gets no confirmation from its cluster. Try again, or try another node.");
  }
}
