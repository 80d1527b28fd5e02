package io.varve.faults.cluster;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Clients that write and read at every node of a Varve cluster, and check the responses.
 *
 * <p>Besides the checks of {@link AppendLists}, {@link Bank} and {@link Counter}, responses must
 * follow real time: none may have an older revision than a response that arrived before its request
 * was sent, from whichever node. Thread-safe.
 */
final class ClusterWorkload implements Workload {
  /** Shorter than most faults, so that some outcomes stay unknown. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final int CLIENTS_PER_NODE = 5;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final int FAILED = 500;

  private final Cluster cluster;
  private final Duration meanPause;
  private final AppendLists lists = new AppendLists();
  private final Bank bank = new Bank();
  private final Counter counter = new Counter();
  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private final AtomicLong unknown = new AtomicLong();
  private final AtomicLong newestRevision = new AtomicLong();

  /** Clients share it for each step that writes; a quiet phase holds it alone. */
  private final ReadWriteLock writing = new ReentrantReadWriteLock();

  private volatile boolean isOver;

  /** One step of a client. */
  private interface Step {
    void run(Client client) throws IOException;
  }

  /** A client of one node, so that a node that hangs holds up no clients of the others. */
  final class Client {
    private final Node node;
    private final SplittableRandom random;
    private final Duration timeout;

    private Client(Node node, SplittableRandom random, Duration timeout) {
      this.node = node;
      this.random = random;
      this.timeout = timeout;
    }

    /** Returns a client of a random node, for use in the same thread. */
    Client atAnyNode() {
      return new Client(cluster.nodes().get(nextInt(cluster.nodes().size())), random, timeout);
    }

    int nextInt(int bound) {
      return random.nextInt(bound);
    }

    boolean isOver() {
      return isOver;
    }

    HttpResponse<String> send(HttpRequest.Builder request, String path) throws IOException {
      long knownRevision = newestRevision.get();
      HttpResponse<String> response = cluster.http().send(node, path, request, timeout);
      if (response.statusCode() == BAD_REQUEST || response.statusCode() == FAILED) {
        wrong("A valid request got " + response.body());
      }
      if (claimsToBeCurrent(response)) {
        response
            .headers()
            .firstValueAsLong("Varve-Revision")
            .ifPresent(revision -> checkRealTime(path, revision, knownRevision));
      }
      return response;
    }

    private void checkRealTime(String path, long revision, long knownRevision) {
      if (revision < knownRevision) {
        wrong(
            "Stale response: %s had revision %s, but a client had seen %s before the request."
                .formatted(path, revision, knownRevision));
      }
      newestRevision.accumulateAndGet(revision, Math::max);
    }

    HttpResponse<String> get(String path) throws IOException {
      return send(HttpRequest.newBuilder(), path);
    }

    HttpResponse<String> post(String path, String json) throws IOException {
      return send(Http.postOf(json), path);
    }

    /** Notes a write that was not acknowledged. */
    void noResponse(IOException cause) {
      if (!(cause instanceof ConnectException)) { // else it was not even sent
        unknownOutcome();
      }
    }

    void unknownOutcome() {
      unknown.incrementAndGet();
    }

    /** Notes a response that breaks a guarantee. */
    void wrong(String what) {
      wrong.add("At " + node.id() + ": " + what);
    }
  }

  /** Starts the clients, which together take at most {@code pace} steps per second. */
  ClusterWorkload(Cluster cluster, int pace, SplittableRandom random) {
    this.cluster = cluster;
    meanPause =
        Duration.ofSeconds((long) CLIENTS_PER_NODE * cluster.nodes().size()).dividedBy(pace);
    bank.open(patientClient(cluster.nodes().getFirst()));
    for (Node node : cluster.nodes()) {
      for (Step step :
          List.<Step>of(
              writer(lists::append),
              writer(bank::transfer),
              writer(counter::increment),
              lists::read,
              bank::audit)) {
        Client client = new Client(node, random.split(), TIMEOUT);
        clients.execute(() -> repeat(step, client));
      }
    }
  }

  /** A read that names a revision may be behind, and so may the replay of an earlier response. */
  private static boolean claimsToBeCurrent(HttpResponse<String> response) {
    return (Http.isSuccess(response) || response.statusCode() == NOT_FOUND)
        && !response.uri().toString().contains("atLeast=")
        && response.headers().firstValue("Idempotency-Replayed").isEmpty();
  }

  private Client patientClient(Node node) {
    return new Client(node, new SplittableRandom(0), AvailabilityProbes.TIMEOUT);
  }

  private Step writer(Step step) {
    return client -> {
      Lock shared = writing.readLock();
      shared.lock();
      try {
        step.run(client);
      } finally {
        shared.unlock();
      }
    };
  }

  private void repeat(Step step, Client client) {
    while (!isOver) {
      attempt(step, client);
      Waits.sleep(Duration.ofNanos(client.random.nextLong(2 * meanPause.toNanos() + 1)));
    }
  }

  private static void attempt(Step step, Client client) {
    try {
      step.run(client);
    } catch (IOException _) {
      // The node is down or slow, which breaks no guarantee.
    } catch (RuntimeException e) {
      client.wrong("A client failed with " + e);
    }
  }

  @Override
  public void suspendWrites() {
    writing.writeLock().lock();
  }

  @Override
  public void resumeWrites() {
    writing.writeLock().unlock();
  }

  @Override
  public boolean writeAt(Node node) {
    long before = lists.acknowledged();
    attempt(lists::append, patientClient(node));
    return lists.acknowledged() > before;
  }

  @Override
  public void readAt(Node node) {
    attempt(lists::readLinearizably, patientClient(node));
  }

  /** Returns the number of acknowledged writes. */
  long acknowledged() {
    return lists.acknowledged() + bank.transfers() + counter.acknowledged();
  }

  @Override
  public FaultReport.Load load() {
    return new FaultReport.Load(
        acknowledged(), unknown.get(), counter.retried(), lists.reads() + bank.audits(), "");
  }

  @Override
  public List<String> takeWrong() {
    List<String> taken = List.copyOf(wrong);
    taken.forEach(_ -> wrong.remove());
    return taken;
  }

  @Override
  public void finish() throws IOException {
    close();
    Client last = patientClient(cluster.nodes().getFirst());
    lists.check(last);
    bank.audit(last);
    counter.check(last);
    if (!Waits.holdsWithin(AvailabilityProbes.TIMEOUT, this::nodesHaveSameData)) {
      wrong.add("The nodes have different data, or one of them cannot be read.");
    }
  }

  private boolean nodesHaveSameData() {
    String page = "/v1/entries?prefix=&limit=10000&consistency=local";
    List<String> pages =
        cluster.nodes().stream()
            .flatMap(node -> cluster.http().get(node, page, AvailabilityProbes.TIMEOUT).stream())
            .toList();
    return pages.size() == cluster.nodes().size() && pages.stream().distinct().count() == 1;
  }

  @Override
  public void close() {
    isOver = true;
    clients.close();
  }
}
