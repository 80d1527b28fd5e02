package io.varve.cluster.consistency;

import io.varve.cluster.consistency.ConsistencyRpc.Method;
import io.varve.cluster.consistency.ConsistencyRpc.NeedsRepairException;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.proto.DigestResponse;
import io.varve.cluster.proto.Empty;
import io.varve.cluster.proto.RevisionResponse;
import io.varve.cluster.proto.StoreRequest;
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
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Compares the stores of the members, and takes part in their comparisons. Thread-safe. */
final class StoreComparer {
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

  private final ReplicatedStore store;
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

  StoreComparer(ReplicatedStore store, ConsistencyRpc calls) {
    this.store = store;
    this.calls = calls;
  }

  List<Method<?>> methods() {
    return List.of(revisionMethod, digestMethod, verdictMethod);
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

  /** Returns the time since this node last took part in a comparison, or since its start. */
  Duration sinceCompared() {
    return Duration.ofNanos(System.nanoTime() - comparedNanos);
  }

  /** Whether the last comparison in which this node took part found no majority. */
  boolean isUndecided() {
    return isUndecided;
  }

  /** Collects the digests of {@code members}, which changes nothing on them. */
  DigestComparison compare(Collection<RaftPeer> members) throws InterruptedException {
    List<RaftPeer> peers = List.copyOf(members);
    List<CompletableFuture<RevisionResponse>> newest = callAll(peers, this::revisionOf);
    long revision =
        newest.stream()
            .filter(each -> !each.isCompletedExceptionally())
            .map(CompletableFuture::join)
            .max(
                Comparator.comparing(RevisionResponse::getLeader)
                    .thenComparingLong(RevisionResponse::getRevision))
            .map(RevisionResponse::getRevision)
            .orElse(0L);
    List<CompletableFuture<DigestComparison.Node>> nodes =
        callAll(
            peers,
            peer -> {
              CompletableFuture<RevisionResponse> asked = newest.get(peers.indexOf(peer));
              return asked.isCompletedExceptionally()
                  ? unavailable(peer, asked.exceptionNow())
                  : digestOf(peer, revision);
            });
    return new DigestComparison(
        new Revision(revision),
        nodes.stream()
            .map(CompletableFuture::join)
            .sorted(Comparator.comparing(DigestComparison.Node::id))
            .toList());
  }

  /** Sends its verdict to each of {@code members} that has a digest, and logs the result. */
  void announce(DigestComparison comparison, Collection<RaftPeer> members)
      throws InterruptedException {
    comparedNanos = System.nanoTime();
    isUndecided = comparison.majority() == null;
    for (DigestComparison.Node node : comparison.nodes()) {
      DigestComparison.Verdict verdict = comparison.verdict(node);
      log.atLevel(verdict == DigestComparison.Verdict.AGREES ? Level.INFO : Level.WARN)
          .log(
              "Comparison of the stores at revision {}: {} Verdict: {}{}",
              comparison.revision(),
              node,
              verdict,
              consequence(verdict));
    }
    var _ = callAll(List.copyOf(members), peer -> sendVerdict(peer, comparison));
  }

  private static String consequence(DigestComparison.Verdict verdict) {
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
  private static <T> List<CompletableFuture<T>> callAll(
      List<RaftPeer> peers, Function<RaftPeer, T> call) throws InterruptedException {
    List<CompletableFuture<T>> results =
        peers.stream()
            .map(peer -> CompletableFuture.supplyAsync(() -> call.apply(peer), THREAD_PER_CALL))
            .toList();
    for (CompletableFuture<T> result : results) {
      try {
        var _ = result.get();
      } catch (ExecutionException e) {
        log.debug("A call of a comparison has failed", e);
      }
    }
    return results;
  }

  private RevisionResponse revisionOf(RaftPeer peer) {
    return call(peer, revisionMethod, StoreRequest.newBuilder()).orElseThrow();
  }

  private DigestComparison.Node digestOf(RaftPeer peer, long revision) {
    try {
      DigestResponse response =
          call(peer, digestMethod, StoreRequest.newBuilder().setRevision(revision)).orElseThrow();
      StateDigest digest = new StateDigest(response.getKeys(), response.getSha256());
      return new DigestComparison.Node(Member.idOf(peer.getId()), digest, null, false);
    } catch (RuntimeException e) {
      return unavailable(peer, e);
    }
  }

  private static DigestComparison.Node unavailable(RaftPeer peer, Throwable failure) {
    boolean needsRepair = failure.getCause() instanceof NeedsRepairException;
    return new DigestComparison.Node(
        Member.idOf(peer.getId()), null, ConsistencyRpc.reason(failure), needsRepair);
  }

  /** Returns whether the node got a verdict. */
  private boolean sendVerdict(RaftPeer peer, DigestComparison comparison) {
    String id = Member.idOf(peer.getId());
    DigestComparison.Verdict verdict =
        comparison.nodes().stream()
            .filter(node -> node.id().equals(id))
            .map(comparison::verdict)
            .findFirst()
            .orElse(DigestComparison.Verdict.UNAVAILABLE);
    if (verdict == DigestComparison.Verdict.UNAVAILABLE) {
      return false;
    }
    try {
      var _ =
          call(
              peer,
              verdictMethod,
              StoreRequest.newBuilder()
                  .setRevision(comparison.revision().value())
                  .setVerdict(verdict.name()));
      return true;
    } catch (RuntimeException e) {
      log.warn(
          "Cannot send the verdict {} to node {}: {} Compare the stores again",
          verdict,
          id,
          ConsistencyRpc.reason(e));
      return false;
    }
  }

  /** Returns the last response of a call. */
  private <R> Optional<R> call(RaftPeer peer, Method<R> method, StoreRequest.Builder request) {
    AtomicReference<R> last = new AtomicReference<>();
    try {
      calls.call(peer, method, request, last::set);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Optional.ofNullable(last.get());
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
    DigestComparison.Verdict verdict = DigestComparison.Verdict.valueOf(request.getVerdict());
    comparedNanos = System.nanoTime();
    isUndecided = verdict == DigestComparison.Verdict.UNDECIDED;
    if (verdict == DigestComparison.Verdict.DIFFERS) {
      store
          .quarantine()
          .start("The store differs from the majority at revision " + request.getRevision() + ".");
    }
  }
}
