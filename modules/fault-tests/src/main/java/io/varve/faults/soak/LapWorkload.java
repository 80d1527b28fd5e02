package io.varve.faults.soak;

import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.varve.client.AttemptObserver;
import io.varve.client.TransactionOptions;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveTransaction;
import io.varve.client.VarveValue;
import io.varve.client.admin.HoldInfo;
import io.varve.client.admin.PruneOptions;
import io.varve.client.admin.TransferListener;
import io.varve.client.admin.VarveAdmin;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import io.varve.faults.histories.SingleHistory;
import io.varve.faults.histories.Workload;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The work of a part. Each lap records a history of one workload and one of etcd's API, beside the
 * same number of cycles of each kind, and checks all of it. Whatever is wrong throws.
 */
final class LapWorkload implements AutoCloseable {
  static final String FLUSH = "flush";
  static final String CHECKPOINT = "checkpoint";

  private static final List<Workload> WORKLOADS = List.of(Workload.values());
  private static final int STEPS = 20;
  private static final int QUICK_STEPS = 60;
  private static final Duration STEP = Duration.ofSeconds(3);
  private static final Duration SLOW_STEP = Duration.ofSeconds(6);
  private static final Duration SLOW_ABOVE = Duration.ofHours(1);
  private static final Duration QUICK_STEP = Duration.ofMillis(50);
  private static final int STEPS_PER_PRUNE = 10;
  private static final int STEPS_PER_CHECKPOINT = 20;
  private static final int BULK_KEYS = 100;
  private static final int BULK_PADDING = 500;
  private static final String EXPIRING = "soak/expiring/";
  private static final String ABANDONED = "soak/abandoned";
  private static final Duration MOMENT = Duration.ofSeconds(1);
  private static final int MOST_EXPIRING = 5;

  private final SoakSettings settings;
  private final List<SoakNode> nodes;
  private final Ledger ledger;
  private final VarveClient client;
  private final SingleHistory histories;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Map<String, Long> cycles = new TreeMap<>();
  private final Queue<String> serverErrors = new ConcurrentLinkedQueue<>();

  /** Notes a 5xx, which the client would hide by a retry, and a shared request by its own 200. */
  private record Observed(String call, Queue<String> errors) implements AttemptObserver.Started {
    @Override
    public void responded(int status) {
      if (status >= 500) {
        errors.add(call + " got " + status);
      }
    }

    @Override
    public void failed(Throwable reason) {}
  }

  LapWorkload(SoakSettings settings, List<SoakNode> nodes, Ledger ledger) {
    this.settings = settings;
    this.nodes = nodes;
    this.ledger = ledger;
    List<URI> uris = nodes.stream().map(SoakNode::uri).toList();
    client =
        VarveClient.builder(uris.getFirst(), uris.stream().skip(1).toArray(URI[]::new))
            .connectTimeout(SoakNode.PATIENCE)
            .requestTimeout(SoakNode.PATIENCE)
            .observer((method, uri, _) -> new Observed(method + " " + uri, serverErrors))
            .build();
    histories = new SingleHistory(client, uris, settings.rate());
    for (SoakNode node : nodes) {
      var plain = InsecureChannelCredentials.create();
      channels.add(NettyChannelBuilder.forAddress("127.0.0.1", node.etcdPort(), plain).build());
    }
  }

  /** Returns how often each cycle has run; those of maintenance, on each node. */
  Map<String, Long> cycles() {
    return cycles;
  }

  /** Checks all that was acknowledged, and removes what an interrupted lap has left. */
  void resume() throws IOException {
    serverErrors.clear();
    for (SoakNode node : nodes) {
      ledger.check(node.client());
      VarveAdmin admin = node.client().admin();
      admin.checkpoints().forEach(checkpoint -> admin.deleteCheckpoint(checkpoint.id()));
    }
    client.admin().holds().forEach(hold -> client.admin().releaseHold(hold.id()));
  }

  /** Runs a lap, and returns the number of its transactions and calls of etcd's API. */
  long run() throws IOException, InterruptedException, ExecutionException {
    long lap = ledger.nextLap();
    int shelf = Ledger.shelf(lap);
    HoldInfo hold = client.admin().createHold(Duration.ofHours(1));
    Optional<String> replaced = ledger.begin(lap);
    var _ = client.deleteRange(VarveScan.prefix(Ledger.prefix(shelf)));
    long operations = recordHistories(lap, Ledger.prefix(shelf));
    if (replaced.isPresent()) {
      String past = Ledger.digest(client.at(hold.revision()), shelf);
      Ledger.require("Shelf " + shelf + " at revision " + hold.revision(), past, replaced.get());
    }
    client.admin().releaseHold(hold.id());
    count("hold");
    ledger.end(lap, client);
    for (SoakNode node : nodes) {
      ledger.check(node.client());
      var _ = node.client().admin().status();
      var _ =
          node.client()
              .admin()
              .downloadBackup(OutputStream.nullOutputStream(), TransferListener.NONE);
    }
    Ledger.require("The responses with 5xx", List.copyOf(serverErrors), List.of());
    count("backup");
    count("scrape");
    return operations;
  }

  private long recordHistories(long lap, String shelf)
      throws IOException, InterruptedException, ExecutionException {
    // Shifted, so that each shelf gets each workload.
    int turn = (int) ((lap + lap / WORKLOADS.size()) % WORKLOADS.size());
    String prefix = shelf + lap + "/";
    try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Long> etcd =
          thread.submit(new EtcdLap(channels.get((int) (lap % nodes.size())), shelf)::run);
      long transactions =
          histories.run(
              WORKLOADS.get(turn),
              prefix,
              settings.directory().resolve("history.edn"),
              () -> runCycles(lap, prefix));
      count("etcd lease and watch");
      return transactions + etcd.get();
    }
  }

  private void runCycles(long lap, String prefix) {
    long began = System.nanoTime();
    long stepNanos = step().toNanos();
    loadAndWatch(prefix + "bulk/");
    abandon(lap);
    for (int step = 1; step <= (settings.isQuick() ? QUICK_STEPS : STEPS); step++) {
      ledger.wrote(client.put(prefix + "step", Integer.toString(step)).revision());
      maintain(FLUSH, VarveAdmin::flush);
      if (step % STEPS_PER_PRUNE == 0) {
        maintain("prune", admin -> admin.prune(PruneOptions.DEFAULT));
      }
      if (step % STEPS_PER_CHECKPOINT == 0) {
        maintain(CHECKPOINT, LapWorkload::checkpoint);
      }
      LockSupport.parkNanos(began + step * stepNanos - System.nanoTime());
    }
  }

  /** A long part has enough laps at half the speed, which leaves the processor to other work. */
  private Duration step() {
    if (settings.isQuick()) {
      return QUICK_STEP;
    }
    return settings.duration().compareTo(SLOW_ABOVE) > 0 ? SLOW_STEP : STEP;
  }

  /** Loads keys in bulk; a scan and a watch must both show exactly those. */
  private void loadAndWatch(String prefix) {
    List<String> keys = IntStream.range(0, BULK_KEYS).mapToObj(i -> prefix + i).sorted().toList();
    String value = prefix + "x".repeat(BULK_PADDING);
    long before = client.put(prefix.replace("bulk/", "before"), "").revision();
    List<String> watched = new ArrayList<>();
    try (WatchStream watch = client.watch(VarveScan.prefix(prefix)).after(before).open()) {
      long last =
          client.bulkLoad(keys.stream().map(key -> VarveOperation.put(key, value))).revision();
      for (long seen = before; seen < last; ) {
        WatchEvent event = watch.next();
        if (event instanceof WatchEvent.Commit commit) {
          commit.changes().forEach(change -> watched.add(change.key().text()));
        }
        seen = event instanceof WatchEvent.ResumePoint point ? point.revision() : seen;
      }
    }
    Ledger.require("The keys of a watch", watched.stream().sorted().toList(), keys);
    try (Stream<VarveEntry> scan = client.scan(VarveScan.prefix(prefix))) {
      List<String> found = scan.map(entry -> entry.key().text() + entry.text()).toList();
      Ledger.require("A bulk load", found, keys.stream().map(key -> key + value).toList());
    }
    count("bulk load and watch");
  }

  /** Leaves a transaction and a key to expire, and checks those of earlier laps. */
  private void abandon(long lap) {
    Ledger.require("An abandoned write", client.get(ABANDONED), Optional.empty());
    if (client.count(VarveScan.prefix(EXPIRING)) > MOST_EXPIRING) {
      throw new IllegalStateException("Keys with a TTL do not expire.");
    }
    var _ = client.put(EXPIRING + lap, VarveValue.text("").expiringAfter(MOMENT));
    // An open transaction retains memtables, so it must expire before the next sample.
    VarveTransaction transaction = client.begin(TransactionOptions.DEFAULT.timeout(MOMENT));
    transaction.put(ABANDONED, "");
    var _ = succeeds(transaction::flush, "TRANSACTION_EXPIRED", "TRANSACTION_FINISHED");
    count("abandoned transaction and TTL");
  }

  private static void checkpoint(VarveAdmin admin) {
    String id = admin.createCheckpoint().id();
    List<String> problems = admin.verifyCheckpoint(id).problems();
    Ledger.require("The problems of checkpoint " + id, problems, List.of());
    admin.deleteCheckpoint(id);
  }

  /** Runs a job on each node. It waits for a run of the same job that the node has scheduled. */
  private void maintain(String cycle, Consumer<VarveAdmin> job) {
    for (SoakNode node : nodes) {
      while (!succeeds(() -> job.accept(node.client().admin()), "JOB_RUNNING")) {
        LockSupport.parkNanos(QUICK_STEP.toNanos());
      }
    }
    count(cycle);
  }

  /** Returns false if a call is refused with one of these codes. */
  private static boolean succeeds(Runnable call, String... codes) {
    try {
      call.run();
      return true;
    } catch (VarveException e) {
      if (!List.of(codes).contains(e.code())) {
        throw e;
      }
      return false;
    }
  }

  private void count(String cycle) {
    cycles.merge(cycle, 1L, Long::sum);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    histories.close();
    client.close();
  }
}
