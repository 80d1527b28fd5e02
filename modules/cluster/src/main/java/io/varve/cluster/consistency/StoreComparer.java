package io.varve.cluster.consistency;

import io.varve.cluster.consistency.ConsistencyRpc.Method;
import io.varve.cluster.consistency.ConsistencyRpc.NeedsRepairException;
import io.varve.cluster.consistency.DigestComparison.Node;
import io.varve.cluster.consistency.DigestComparison.Verdict;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.proto.DigestResponse;
import io.varve.cluster.proto.Empty;
import io.varve.cluster.proto.RevisionResponse;
import io.varve.cluster.proto.StoreRequest;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.StateDigest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.util.function.CheckedConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Compares the stores of the members, and takes part in their comparisons. Thread-safe. */
public final class StoreComparer {
  /*
   * Any node can run a comparison. It calls all members at once, three times: for their newest
   * revisions, for their digests, and with their verdicts.
   *
   * The agreed revision is the leader's newest. Only committed entries are visible, so every node
   * reaches that revision with the same state. Each opens a snapshot as soon as it has the
   * revision, and the snapshot keeps it from prune. A node that has pruned it by then has no
   * digest, and never a wrong one.
   */
  private static final Logger log = LoggerFactory.getLogger(StoreComparer.class);

  /** How long a node may take to reach the agreed revision. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  private static final Executor THREAD_PER_CALL =
      call -> Thread.ofPlatform().name("varve-compare-call").daemon().start(call);

  private final Duration interval;
  private final ReplicatedStore store;
  private final LocalRaftServer node;
  private final ConsistencyRpc calls;
  private final Method<RevisionResponse> revisionMethod =
      new Method<>(
          PeerMethod.REVISION,
          Duration.ofSeconds(3),
          reportingCorruption((_, responses) -> sendRevision(responses)));
  private final Method<DigestResponse> digestMethod =
      new Method<>(PeerMethod.DIGEST, Duration.ofMinutes(1), reportingCorruption(this::sendDigest));
  private final Method<Empty> verdictMethod =
      new Method<>(
          PeerMethod.VERDICT, Duration.ofSeconds(10), (request, _) -> applyVerdict(request));

  /** When this node last received a verdict, or was started. */
  private volatile long comparedNanos = System.nanoTime();

  private volatile boolean isUndecided;

  /** Held for a comparison that this node runs. */
  private final ReentrantLock comparing = new ReentrantLock();

  /** Creates the comparer; {@code interval} is that of the schedule, or zero. */
  public StoreComparer(
      Duration interval, ReplicatedStore store, LocalRaftServer node, ConsistencyRpc calls) {
    this.interval = interval;
    this.store = store;
    this.node = node;
    this.calls = calls;
  }

  /** Adds the methods of comparisons to the service of this node. */
  public void addTo(ServerServiceDefinition.Builder service) {
    List.of(revisionMethod, digestMethod, verdictMethod)
        .forEach(each -> calls.addTo(service, each));
  }

  /**
   * Wraps a handler so that the caller can distinguish a store that needs a repair from a store
   * that is only behind or reopening.
   */
  private <R> ConsistencyRpc.Handler<R> reportingCorruption(ConsistencyRpc.Handler<R> handler) {
    return (argument, responses) -> {
      try {
        handler.serve(argument, responses);
      } catch (StoreException e) {
        if (e.code() == ErrorCode.STORAGE_CORRUPTED || store.quarantine().needsRepair()) {
          throw new NeedsRepairException(e.detail(), e);
        }
        throw e;
      }
    };
  }

  /** Whether a comparison is due. Every node knows that, so a new leader keeps the schedule. */
  public boolean isDue() {
    return interval.isPositive()
        && Duration.ofNanos(System.nanoTime() - comparedNanos).compareTo(interval) >= 0;
  }

  /** Whether the last comparison in which this node took part found no majority. */
  public boolean isUndecided() {
    return isUndecided;
  }

  /**
   * Compares the stores of all members, and tells each member its verdict. If this node is already
   * running a comparison, this method first waits for it. Throws {@code STORE_UNAVAILABLE} if there
   * are no members.
   */
  public DigestComparison compare() {
    List<RaftPeer> peers = List.copyOf(node.members());
    if (peers.isEmpty()) {
      throw StoreErrors.unavailable("This node is not a member of a cluster. Try another node.");
    }
    comparing.lock();
    try {
      DigestComparison comparison = collect(peers);
      announce(comparison, peers);
      return comparison;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    } finally {
      comparing.unlock();
    }
  }

  /** Collects the digests of {@code peers}, which changes nothing on them. */
  DigestComparison collect(List<RaftPeer> peers) throws InterruptedException {
    Queue<RevisionResponse> newest = new ConcurrentLinkedQueue<>();
    Map<RaftPeer, Node> nodes = new ConcurrentHashMap<>();
    BiConsumer<RaftPeer, Exception> unavailable =
        (peer, e) -> nodes.put(peer, withoutDigest(peer, e));
    callAll(
        peers,
        peer -> calls.call(peer, revisionMethod, StoreRequest.newBuilder(), newest::add),
        unavailable);
    long revision =
        newest.stream()
            .max(
                Comparator.comparing(RevisionResponse::getLeader)
                    .thenComparingLong(RevisionResponse::getRevision))
            .map(RevisionResponse::getRevision)
            .orElse(0L);
    List<RaftPeer> responding = peers.stream().filter(peer -> !nodes.containsKey(peer)).toList();
    callAll(responding, peer -> nodes.put(peer, digestOf(peer, revision)), unavailable);
    return new DigestComparison(
        new Revision(revision),
        nodes.values().stream().sorted(Comparator.comparing(Node::id)).toList());
  }

  /** Sends its verdict to each of {@code peers} that has a digest, and logs the result. */
  private void announce(DigestComparison comparison, List<RaftPeer> peers)
      throws InterruptedException {
    comparedNanos = System.nanoTime();
    isUndecided = comparison.majority() == null;
    Map<String, Verdict> verdicts = new HashMap<>();
    for (Node each : comparison.nodes()) {
      Verdict verdict = comparison.verdict(each);
      verdicts.putIfAbsent(each.id(), verdict);
      log.atLevel(verdict == Verdict.AGREES ? Level.INFO : Level.WARN)
          .log(
              "Comparison of the stores at revision {}: {} Verdict: {}{}",
              comparison.revision(),
              each,
              verdict,
              consequence(verdict));
    }
    callAll(
        peers,
        peer ->
            sendVerdict(
                peer,
                comparison.revision(),
                verdicts.getOrDefault(idOf(peer), Verdict.UNAVAILABLE)),
        (peer, e) ->
            log.warn(
                "Cannot send the verdict {} to node {}: {} Compare the stores again",
                verdicts.get(idOf(peer)),
                idOf(peer),
                ConsistencyRpc.reason(e)));
  }

  private static String consequence(Verdict verdict) {
    return switch (verdict) {
      case AGREES -> "";
      case DIFFERS -> ". The node repairs itself with a copy from the majority";
      case UNDECIDED ->
          ". No digest has a majority, so no store is replaced. Start all members and compare"
              + " again";
      case UNAVAILABLE -> ". The node was not checked. Compare again when it is available";
    };
  }

  /** Runs {@code call} for all peers at once, and waits until each has returned or failed. */
  private static void callAll(
      List<RaftPeer> peers,
      CheckedConsumer<RaftPeer, IOException> call,
      BiConsumer<RaftPeer, Exception> onFailure)
      throws InterruptedException {
    List<Future<?>> results = new ArrayList<>();
    for (RaftPeer peer : peers) {
      Runnable task =
          () -> {
            try {
              call.accept(peer);
            } catch (IOException | RuntimeException e) {
              log.debug("A call of a comparison has failed", e);
              onFailure.accept(peer, e);
            }
          };
      results.add(CompletableFuture.runAsync(task, THREAD_PER_CALL));
    }
    try {
      for (Future<?> result : results) {
        var _ = result.get();
      }
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause()); // a majority must count every member
    }
  }

  private Node digestOf(RaftPeer peer, long revision) throws IOException {
    AtomicReference<DigestResponse> last = new AtomicReference<>();
    calls.call(peer, digestMethod, StoreRequest.newBuilder().setRevision(revision), last::set);
    DigestResponse response = Objects.requireNonNull(last.get());
    return new Node(
        idOf(peer), new StateDigest(response.getKeys(), response.getSha256()), null, false);
  }

  private static Node withoutDigest(RaftPeer peer, Exception failure) {
    boolean needsRepair = failure instanceof NeedsRepairException;
    return new Node(idOf(peer), null, ConsistencyRpc.reason(failure), needsRepair);
  }

  private static String idOf(RaftPeer peer) {
    return Member.idOf(peer.getId());
  }

  private void sendVerdict(RaftPeer peer, Revision revision, Verdict verdict) throws IOException {
    if (verdict != Verdict.UNAVAILABLE) {
      var request =
          StoreRequest.newBuilder().setRevision(revision.value()).setVerdict(verdict.name());
      calls.call(peer, verdictMethod, request, _ -> {});
    }
  }

  private void sendRevision(ConsistencyRpc.Responses<RevisionResponse> responses)
      throws IOException {
    store.quarantine().requireTrusted();
    responses.accept(
        RevisionResponse.newBuilder()
            .setLeader(store.isLeading())
            .setRevision(store.sessions().visible().value())
            .build());
  }

  private void sendDigest(StoreRequest request, ConsistencyRpc.Responses<DigestResponse> responses)
      throws IOException {
    Revision revision = new Revision(request.getRevision());
    MvccStore open = store.sessions().store();
    try {
      var _ = open.awaitVisible(revision, CATCH_UP_TIMEOUT); // the snapshot says what is missing
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
    StateDigest digest = open.digest(revision, () -> sendProgress(responses));
    responses.accept(
        DigestResponse.newBuilder().setKeys(digest.keys()).setSha256(digest.sha256()).build());
  }

  private void sendProgress(ConsistencyRpc.Responses<DigestResponse> responses) {
    store.quarantine().requireTrusted();
    try {
      responses.accept(DigestResponse.getDefaultInstance());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void applyVerdict(StoreRequest request) {
    Verdict verdict = Verdict.valueOf(request.getVerdict());
    comparedNanos = System.nanoTime();
    isUndecided = verdict == Verdict.UNDECIDED;
    if (verdict == Verdict.DIFFERS) {
      store
          .quarantine()
          .start("The store differs from the majority at revision " + request.getRevision() + ".");
    }
  }
}
