package io.varve.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Aborts the exchanges that wait for a silent node of a cluster, so that their calls and streams
 * continue on another node (see docs/internals/clients.md). Thread-safe.
 */
final class FailureDetector {
  /*
   * A long wait alone proves nothing, because the call may be slow or the machine busy. It only
   * starts probes, which each node passes on to the leader. A probe goes to the endpoint of the
   * waiting exchange, and to all endpoints while that probe has no response. There are two proofs:
   *
   *   - The leader reports that the node is silent. The node hangs, or is cut off from its peers.
   *   - A probe gets no response, while several later probes get theirs at once.
   *     The path to the node is broken.
   *
   * Both need a leader that responds, so nothing is aborted while there is no better place to go.
   * Time is counted in ticks of the watchdog, so a pause of this process counts as a single tick.
   */

  /** An exchange is probed for after it has received nothing for this many ticks. */
  static final int SUSPECT_TICKS = 3;

  /** The ticks between two probes of an endpoint, unless an awaited endpoint is in doubt. */
  static final int PROBE_TICKS = 4;

  /** An unanswered probe is repeated this many times later if other endpoints can be asked. */
  private static final int DIRECT_PATIENCE = 6;

  /** A path is broken once the probes of this many later ticks have overtaken its probe. */
  static final int MAX_OVERTAKES = 7;

  /** How long a load balancer is assumed to keep sending new requests to a silent node. */
  private static final Duration BALANCER_DELAY = Duration.ofSeconds(10);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

  private final NodeSelector nodes;
  private final Function<String, Endpoint> endpoints;
  private final Function<Exchange, CompletableFuture<Response>> sender;

  @GuardedBy("this")
  private final Map<Endpoint, Probe> latest = new HashMap<>();

  @GuardedBy("this")
  private final List<Probe> unanswered = new ArrayList<>();

  @GuardedBy("this")
  private List<Exchange> suspects = List.of();

  @GuardedBy("this")
  private long ticks;

  /** The tick of the latest probe that has brought a report. */
  @GuardedBy("this")
  private long reportedTick;

  /** A request for a {@link LeaderReport}. The detector's lock guards its fields. */
  private static final class Probe {
    private final Exchange exchange;
    private final long tick;
    private int overtakes;

    /** Whether the probe has got a response other than a server error. */
    private boolean isServed;

    Probe(Exchange exchange, long tick) {
      this.exchange = exchange;
      this.tick = tick;
    }
  }

  /** Creates a detector. {@code sender} sends a probe without blocking. */
  FailureDetector(
      NodeSelector nodes,
      Function<String, Endpoint> endpoints,
      Function<Exchange, CompletableFuture<Response>> sender) {
    this.nodes = nodes;
    this.endpoints = endpoints;
    this.sender = sender;
  }

  /** Sends the probes that are due. Must be called once per {@link Watchdog#TICK}. */
  synchronized void tick(Collection<Exchange> running) {
    ticks++;
    running.forEach(Exchange::tick);
    List<String> candidates = nodes.candidates();
    suspects =
        running.stream()
            .filter(FailureDetector::isSuspect)
            .filter(exchange -> exchange.endpoint().mayBeInCluster(candidates.size() > 1))
            .sorted(Comparator.comparingInt(Exchange::silentTicks))
            .toList();
    Set<Endpoint> targets = new LinkedHashSet<>();
    suspects.forEach(suspect -> targets.add(suspect.endpoint()));
    boolean isInDoubt =
        Stream.concat(latest.values().stream(), unanswered.stream())
            .anyMatch(probe -> !probe.isServed && targets.contains(probe.exchange.endpoint()));
    if (isInDoubt) {
      candidates.stream().map(endpoints).forEach(targets::add);
    }
    for (Endpoint target : targets) {
      probeIfDue(target, isInDoubt, targets.size() == 1);
    }
  }

  private static boolean isSuspect(Exchange exchange) {
    return exchange.silentTicks() >= SUSPECT_TICKS
        && exchange.isMovable()
        && !exchange.attempt().call().isProbe();
  }

  @GuardedBy("this")
  private void probeIfDue(Endpoint target, boolean isInDoubt, boolean isOnlyTarget) {
    Probe last = latest.get(target);
    if (last != null) {
      if (ticks - last.tick < pauseAfter(last, isInDoubt, isOnlyTarget)) {
        return;
      }
      if (!last.isServed && isOnlyTarget) {
        last.exchange.avoidConnections(); // only a new connection can lead to another node
      }
    }
    Headers credentials = suspects.get(0).attempt().credentials();
    var attempt = new Attempt(LeaderReport.REQUEST, target.baseUri(), credentials, Headers.NONE);
    var probe = new Probe(new Exchange(attempt, target, Watchdog.deadline(PROBE_TIMEOUT)), ticks);
    latest.put(target, probe);
    unanswered.add(probe);
    var unused =
        sender.apply(probe.exchange).whenComplete((response, failure) -> ended(probe, response));
  }

  /**
   * Returns the ticks between a probe and the next probe of its endpoint. While probes are
   * unanswered, the pause grows fast, because each further probe needs a new connection, whose TLS
   * handshake would slow an overloaded node even more.
   */
  @GuardedBy("this")
  private long pauseAfter(Probe last, boolean isInDoubt, boolean isOnlyTarget) {
    if (!unanswered.contains(last)) {
      return isInDoubt && (last.isServed || !isOnlyTarget) ? 1 : PROBE_TICKS;
    }
    Endpoint target = last.exchange.endpoint();
    long pending =
        unanswered.stream().filter(probe -> probe.exchange.endpoint().equals(target)).count();
    return PROBE_TICKS * pending * pending * (isOnlyTarget ? 1 : DIRECT_PATIENCE);
  }

  private synchronized void ended(Probe probe, @Nullable Response response) {
    unanswered.remove(probe);
    probe.isServed = response != null && response.status() < HttpURLConnection.HTTP_INTERNAL_ERROR;
    if (response == null || !response.isSuccess() || probe.tick <= reportedTick) {
      return;
    }
    LeaderReport report = LeaderReport.of(response);
    reportedTick = probe.tick;
    nodes.reported(report, baseUri -> endpoints.apply(baseUri).nodeId());
    abortSuspects(exchange -> isOnSilentNode(exchange, report));
    if (ticks - probe.tick > 1) {
      return; // a slow response shows overload, under which a new connection may take any time
    }
    for (Probe earlier : List.copyOf(unanswered)) {
      if (earlier.tick < probe.tick && ++earlier.overtakes >= MAX_OVERTAKES) {
        Endpoint broken = earlier.exchange.endpoint();
        long age = ticks - earlier.tick;
        unanswered.remove(earlier);
        abort(earlier.exchange);
        abortSuspects(
            exchange -> exchange.endpoint().equals(broken) && exchange.silentTicks() > age);
      }
    }
  }

  /**
   * Returns whether an exchange is on a node that the leader reports as silent. Behind a load
   * balancer, the node is unknown until the response begins. Such an exchange counts if it began
   * before the balancer could have dropped the node. It must also have waited for half of the
   * silence, so that each retry of a call that is merely slow gets twice as much time.
   */
  private static boolean isOnSilentNode(Exchange exchange, LeaderReport report) {
    String nodeId = exchange.nodeId();
    if (nodeId != null || !exchange.endpoint().isBalanced()) {
      return report.isSilent(nodeId);
    }
    Duration waited = Watchdog.TICK.multipliedBy(exchange.silentTicks());
    return report.silent().values().stream()
        .map(silence -> silence.minus(waited))
        .anyMatch(before -> before.compareTo(waited) <= 0 && before.compareTo(BALANCER_DELAY) <= 0);
  }

  @GuardedBy("this")
  private void abortSuspects(Predicate<Exchange> isLost) {
    // An exchange may have received data since the last tick.
    suspects.stream()
        .filter(FailureDetector::isSuspect)
        .filter(isLost)
        .forEach(FailureDetector::abort);
  }

  private static void abort(Exchange exchange) {
    exchange.abort(new SilentNodeException(exchange.endpoint().baseUri()));
  }
}
