package io.varve.faults.cluster;

import static io.varve.faults.histories.etcd.EtcdCalls.delete;
import static io.varve.faults.histories.etcd.EtcdCalls.get;
import static io.varve.faults.histories.etcd.EtcdCalls.list;
import static io.varve.faults.histories.etcd.EtcdCalls.txn;
import static io.varve.faults.histories.etcd.EtcdCalls.unchanged;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.varve.etcd.api.KVGrpc;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.LeaseGrantRequest;
import io.varve.etcd.api.LeaseGrantResponse;
import io.varve.etcd.api.LeaseGrpc;
import io.varve.etcd.api.LeaseKeepAliveRequest;
import io.varve.etcd.api.LeaseKeepAliveResponse;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.faults.histories.etcd.EtcdCalls;
import io.varve.faults.histories.etcd.EtcdHistory;
import io.varve.faults.histories.etcd.EtcdWatcher;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that call, watch and hold leases at every node through etcd's gRPC API. They record an
 * {@link EtcdHistory}, which {@link #checkData} checks. Thread-safe.
 */
public final class EtcdWorkload extends Workload {
  private static final String ALL = "faults/";
  private static final String REGISTERS = ALL + "registers/";
  private static final String LEASED = ALL + "leased/";
  private static final int KEYS = 8;
  private static final int CALLERS_PER_NODE = 4;
  private static final int HOLDERS_PER_NODE = 2;
  private static final int MOST_KEEP_ALIVES = 12;

  /** Shorter than most faults, so that some outcomes stay unknown. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** The errors that a valid call may get; {@code NOT_FOUND} is for a lease that has expired. */
  private static final Set<Status.Code> EXPECTED =
      Set.of(
          Status.Code.UNAVAILABLE,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.CANCELLED,
          Status.Code.RESOURCE_EXHAUSTED,
          Status.Code.NOT_FOUND);

  private final List<Node> nodes;
  private final ChannelCredentials credentials;
  private final Map<InetSocketAddress, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Duration meanPause;
  private final EtcdCalls calls = new EtcdCalls();
  private final EtcdHistory history = new EtcdHistory();
  private final List<EtcdWatcher> watchers = new ArrayList<>();

  private final ExecutorService watching = Executors.newVirtualThreadPerTaskExecutor();

  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private final AtomicLong leases = new AtomicLong();
  private final AtomicLong keepAlives = new AtomicLong();

  private interface Step {
    void run() throws InterruptedException, StatusException;
  }

  /** Starts the clients, whose callers together take at most {@code pace} steps per second. */
  public EtcdWorkload(Cluster cluster, int pace, SplittableRandom random) {
    nodes = cluster.nodes();
    credentials = cluster.grpcCredentials();
    meanPause = Duration.ofSeconds((long) CALLERS_PER_NODE * nodes.size()).dividedBy(pace);
    long first = awaitList(nodes.getFirst(), ALL).getHeader().getRevision();
    for (Node node : nodes) {
      // A watch of few keys is often idle, and so resumes after progress.
      List.of(ALL, REGISTERS + 0, LEASED).forEach(each -> watch(each, first, random.split()));
      for (int i = 0; i < CALLERS_PER_NODE; i++) {
        SplittableRandom own = random.split();
        boolean isWriter = i % 2 == 0;
        start(own, isWriter ? () -> write(node, own) : () -> read(node, own));
      }
      for (int i = 0; i < HOLDERS_PER_NODE; i++) {
        SplittableRandom own = random.split();
        start(own, () -> holdLease(node, own));
      }
    }
  }

  private void start(SplittableRandom random, Step step) {
    repeat(() -> attempt(step), meanPause, random);
  }

  private void watch(String prefix, long after, SplittableRandom random) {
    String name = "watch " + watchers.size() + " of " + prefix;
    var watch = new EtcdHistory.Watch(name, prefix, new ArrayList<>());
    var watcher = new EtcdWatcher(watch, after, random, this::wrong);
    history.add(watch);
    watchers.add(watcher);
    watching.execute(
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            attempt(
                () -> {
                  watcher.follow(channelTo(anyNode(random)));
                  Thread.sleep(meanPause);
                });
          }
        });
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (StatusException | RuntimeException e) {
      checkError(e);
    }
  }

  private void checkError(Exception error) {
    if (!EXPECTED.contains(Status.fromThrowable(error).getCode())) {
      wrong("A valid call got " + error);
    }
  }

  private Node anyNode(SplittableRandom random) {
    return nodes.get(random.nextInt(nodes.size()));
  }

  /** Returns a channel that never retries a call. A failed one would back off, and is replaced. */
  private synchronized Channel channelTo(Node node) {
    var address = new InetSocketAddress(node.host(), node.etcdPort);
    ManagedChannel channel = channels.get(address);
    if (channel != null && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.shutdownNow();
      channels.remove(address);
    }
    return channels.computeIfAbsent(
        address, _ -> NettyChannelBuilder.forAddress(address, credentials).disableRetry().build());
  }

  private void read(Node node, SplittableRandom random) {
    String key = REGISTERS + random.nextInt(KEYS);
    var _ =
        call(
            node,
            switch (random.nextInt(3)) {
              case 0 -> txn(get(key));
              case 1 -> txn(list(ALL));
              default -> txn(get(key), list(LEASED));
            },
            TIMEOUT);
  }

  /** Puts a key, updates it as Kubernetes does, or replaces it with another in one transaction. */
  private void write(Node node, SplittableRandom random) {
    int index = random.nextInt(KEYS);
    String key = REGISTERS + index;
    String other = REGISTERS + (index + random.nextInt(1, KEYS)) % KEYS;
    TxnRequest.Builder request = txn(calls.put(key, 0));
    if (random.nextInt(3) > 0) {
      Optional<TxnResponse> before = call(node, txn(get(key)), TIMEOUT);
      if (before.isEmpty()) {
        return;
      }
      List<KeyValue> found = before.get().getResponses(0).getResponseRange().getKvsList();
      request.addCompare(unchanged(key, found.isEmpty() ? 0 : found.getFirst().getModRevision()));
      request.addFailure(get(key));
      if (random.nextBoolean()) {
        request.addSuccess(delete(other)).addSuccess(list(REGISTERS));
      }
    }
    callUnlessQuiet(node, request);
  }

  private void callUnlessQuiet(Node node, TxnRequest.Builder request) {
    var _ = unlessQuiet(() -> call(node, request, TIMEOUT));
  }

  /** Sends a call once, and records it; returns nothing after an error. */
  private Optional<TxnResponse> call(Node node, TxnRequest.Builder builder, Duration timeout) {
    TxnRequest request = builder.build();
    boolean mayWrite = request.getSuccess(0).hasRequestPut();
    var kv = KVGrpc.newBlockingStub(channelTo(node)).withDeadlineAfter(timeout);
    long sentNanos = System.nanoTime();
    TxnResponse response = null;
    try {
      response = EtcdCalls.send(kv, request);
      (mayWrite && response.getSucceeded() ? acknowledged : reads).incrementAndGet();
    } catch (StatusRuntimeException e) {
      checkError(e);
      unknown.addAndGet(mayWrite ? 1 : 0);
    }
    history.add(new EtcdHistory.Call(request, sentNanos, System.nanoTime(), response));
    return Optional.ofNullable(response);
  }

  /** Takes a lease with two keys, renews it at any nodes for a while, and lets it expire. */
  private void holdLease(Node node, SplittableRandom random)
      throws InterruptedException, StatusException {
    LeaseGrantResponse lease = unlessQuiet(() -> grant(node, random.nextInt(2, 8)));
    String prefix = LEASED + lease.getID();
    callUnlessQuiet(
        node,
        txn(calls.put(prefix + "/a", lease.getID()), calls.put(prefix + "/b", lease.getID())));
    for (int left = random.nextInt(MOST_KEEP_ALIVES); left > 0 && !isOver(); left--) {
      Thread.sleep(Duration.ofSeconds(lease.getTTL()).dividedBy(3));
      try {
        if (!keepAlive(anyNode(random), lease.getID())) {
          return;
        }
      } catch (StatusException e) {
        checkError(e);
      }
    }
  }

  private LeaseGrantResponse grant(Node node, int ttlSeconds) {
    var stub = LeaseGrpc.newBlockingStub(channelTo(node)).withDeadlineAfter(TIMEOUT);
    long sentNanos = System.nanoTime();
    var lease = stub.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build());
    history.add(
        new EtcdHistory.Renewal(lease.getID(), sentNanos, Duration.ofSeconds(lease.getTTL())));
    leases.incrementAndGet();
    return lease;
  }

  /** Renews a lease, and returns whether it may still exist. */
  private boolean keepAlive(Node node, long lease) throws InterruptedException, StatusException {
    var stream =
        LeaseGrpc.newBlockingV2Stub(channelTo(node)).withDeadlineAfter(TIMEOUT).leaseKeepAlive();
    try {
      long sentNanos = System.nanoTime();
      stream.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      LeaseKeepAliveResponse response = stream.read();
      if (response != null && response.getTTL() <= 0) {
        history.add(new EtcdHistory.LeaseEnd(lease, System.nanoTime()));
        return false;
      } else if (response != null) {
        history.add(
            new EtcdHistory.Renewal(lease, sentNanos, Duration.ofSeconds(response.getTTL())));
        keepAlives.incrementAndGet();
      }
      return true;
    } finally {
      stream.cancel("The next keep-alive goes to another node.", null);
    }
  }

  private RangeResponse awaitList(Node node, String prefix) {
    return Waits.awaitResult(
            "a range from node " + node.id(), () -> call(node, txn(list(prefix)), TIMEOUT))
        .getResponses(0)
        .getResponseRange();
  }

  @Override
  protected boolean writeAt(Node node) {
    return call(node, txn(calls.put(REGISTERS + 0, 0)), AvailabilityProbes.TIMEOUT).isPresent();
  }

  @Override
  protected void readAt(Node node) {
    var _ = call(node, txn(list(ALL)), AvailabilityProbes.TIMEOUT);
  }

  @Override
  protected FaultReport.Load conclude() {
    close();
    String details =
        String.format(
            Locale.ROOT,
            " %s %,d leases had %,d keep-alives.",
            EtcdWatcher.summary(watchers),
            leases.get(),
            keepAlives.get());
    return new FaultReport.Load(acknowledged.get(), unknown.get(), 0, reads.get(), details);
  }

  @Override
  protected void checkData() {
    Duration limit = AvailabilityProbes.TIMEOUT;
    if (!Waits.holdsWithin(limit, () -> awaitList(nodes.getFirst(), LEASED).getCount() == 0)) {
      wrong("The keys of abandoned leases still exist after " + limit.toSeconds() + " s.");
    }
    long last =
        nodes.stream()
            .mapToLong(node -> awaitList(node, ALL).getHeader().getRevision())
            .max()
            .orElseThrow();
    if (!Waits.holdsWithin(limit, () -> watchers.stream().allMatch(w -> w.position() >= last))) {
      List<Long> positions = watchers.stream().map(EtcdWatcher::position).toList();
      wrong("Not all watches reach revision " + last + ": " + positions + ".");
    }
    close();
    history.check().forEach(this::wrong);
  }

  @Override
  public void close() {
    stopClients();
    watching.shutdownNow();
    watching.close();
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
