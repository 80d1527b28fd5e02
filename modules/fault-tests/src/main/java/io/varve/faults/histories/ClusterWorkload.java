package io.varve.faults.histories;

import io.varve.faults.cluster.Api;
import io.varve.faults.cluster.FaultReport;
import io.varve.faults.cluster.Node;
import io.varve.faults.cluster.Waits;
import io.varve.faults.histories.Txn.Outcome;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Clients that write and read at every node of a Varve cluster, and check the responses.
 *
 * <p>They record histories of lists and of a bank, and increment two {@link Counter}s, which use
 * the calls that a history lacks. They also make {@link LargeCommits}. Responses must also follow
 * real time: none may have an older revision than a response that arrived before its request was
 * sent, from whichever node. Thread-safe.
 */
public final class ClusterWorkload extends io.varve.faults.cluster.Workload {

  private static final Duration PATIENCE = Duration.ofSeconds(40);

  /** Each node has two clients for each of the two histories, and three for the counters. */
  private static final int CLIENTS_PER_NODE = 7;

  private static final Duration LARGE_COMMIT_PAUSE = Duration.ofSeconds(2);

  private final List<Api> nodes;
  private final HistoryRun histories;
  private final Counter added = new Counter("counter", this);
  private final Counter replaced = new Counter("register", this);
  private final LargeCommits large = new LargeCommits(this);
  private final AtomicLong newestRevision = new AtomicLong();
  private boolean isComplete;

  /**
   * Starts the clients, which together take at most {@code pace} steps per second.
   *
   * @param directory receives the histories
   */
  public ClusterWorkload(List<Api> apis, int pace, long seed, Path directory) throws IOException {
    nodes = apis.stream().map(this::observed).toList();
    var plan =
        new HistoryRun.Plan(
            List.of(Workload.LIST_APPEND, Workload.BANK),
            0,
            2 * nodes.size(),
            Math.max(1, 2 * pace / CLIENTS_PER_NODE),
            "SERIALIZABLE",
            seed);
    histories = new HistoryRun(plan, nodes, Attempt::run, this::unlessQuiet, directory);
    histories.begin();
    SplittableRandom random = new SplittableRandom(seed);
    Duration pause = Duration.ofSeconds((long) CLIENTS_PER_NODE * nodes.size()).dividedBy(pace);
    for (Api node : nodes) {
      start(own -> unlessQuiet(() -> added.add(node, () -> anyNode(own), own)), pause, random);
      start(_ -> unlessQuiet(() -> replaced.put(node)), pause, random);
      start(own -> replaced.read(node, own.nextInt(4) != 0), pause, random);
    }
    start(own -> unlessQuiet(() -> large.write(anyNode(own))), LARGE_COMMIT_PAUSE, random);
    start(own -> large.read(anyNode(own), own.nextBoolean()), LARGE_COMMIT_PAUSE, random);
  }

  private Api anyNode(RandomGenerator random) {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void start(Consumer<RandomGenerator> step, Duration pause, SplittableRandom parent) {
    SplittableRandom own = parent.split();
    repeat(() -> attempt(() -> step.accept(own)), pause, own);
  }

  private void attempt(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      wrong("A client failed with " + e);
    }
  }

  private Api observed(Api api) {
    return api.withObserver(
        () -> {
          long knownRevision = newestRevision.get();
          return response -> check(response, knownRevision);
        });
  }

  private void check(HttpResponse<String> response, long knownRevision) {
    if (response.statusCode() == 400 || response.statusCode() == 500) {
      wrong("A valid request for " + response.uri() + " got " + response.body());
    }
    OptionalLong revision = response.headers().firstValueAsLong(Api.REVISION);
    if (revision.isPresent() && claimsToBeCurrent(response)) {
      if (revision.getAsLong() < knownRevision) {
        wrong(
            "Stale response: %s had revision %s, but a client had seen %s before the request."
                .formatted(response.uri(), revision.getAsLong(), knownRevision));
      }
      newestRevision.accumulateAndGet(revision.getAsLong(), Math::max);
    }
  }

  /** A replay may be behind, and so may a call that names a revision, a snapshot or one node. */
  private static boolean claimsToBeCurrent(HttpResponse<String> response) {
    return (Api.isSuccess(response) || response.statusCode() == 404)
        && Stream.of("atLeast=", "pageToken=", "/v1/transactions/", "consistency=local")
            .noneMatch(response.uri().toString()::contains)
        && response.headers().firstValue("Idempotency-Replayed").isEmpty();
  }

  @Override
  protected boolean writeAt(Node node) {
    return replaced.put(observed(node.api(PATIENCE)));
  }

  @Override
  protected void readAt(Node node) {
    attempt(() -> replaced.read(observed(node.api(PATIENCE)), true));
  }

  @Override
  protected void checkData() {
    histories.finish();
    isComplete = true;
    Api first = nodes.getFirst().withTimeout(PATIENCE);
    added.check(first);
    replaced.check(first);
    large.read(first, false);
    if (!Waits.holdsWithin(PATIENCE, () -> large.write(first))) {
      wrong("The cluster takes no large commit.");
    }
    if (!Waits.holdsWithin(PATIENCE, this::nodesHaveSameData)) {
      wrong("The nodes have different data, or one of them cannot be read.");
    }
  }

  private boolean nodesHaveSameData() {
    List<String> scans =
        nodes.stream()
            .flatMap(node -> node.withTimeout(PATIENCE).tryScan("consistency=local").stream())
            .toList();
    return scans.size() == nodes.size() && Set.copyOf(scans).size() == 1;
  }

  @Override
  protected FaultReport.Load conclude() throws IOException {
    close();
    long writes = (long) added.acknowledged.size() + replaced.acknowledged.size();
    long unknown = replaced.unknown.get();
    long reads = replaced.reads.get();
    for (Path file : histories.files()) {
      Verdict verdict = Verdict.of(file);
      verdict.anomalies().stream()
          .filter(anomaly -> isComplete || !anomaly.name().equals("incomplete"))
          .forEach(each -> wrong(file.getFileName() + ": " + each.name() + ": " + each.evidence()));
      writes += verdict.acknowledgedWrites();
      reads += verdict.count(Outcome.OK) - verdict.acknowledgedWrites();
      unknown += verdict.count(Outcome.INFO);
    }
    return new FaultReport.Load(writes, unknown, added.retried.get(), reads, "");
  }

  @Override
  public void close() throws IOException {
    stopClients();
    histories.close();
  }
}
