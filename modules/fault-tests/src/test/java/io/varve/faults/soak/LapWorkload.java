package io.varve.faults.soak;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.varve.aging.Account;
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
import io.varve.faults.soak.Tally.Item;
import io.varve.installation.Installation;
import io.varve.installation.LockingWorkers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/**
 * The work of a lap. Three teams work at the same time: {@code data} records a history of
 * transactions, {@code web} edits and reverts, and {@code pay} finishes jobs under a lock.
 * Meanwhile the lap's own thread causes the fault amid large commits, and then does the chores,
 * which need a stable leader. A wrong result throws.
 */
final class LapWorkload implements AutoCloseable {
  private static final List<Workload> WORKLOADS = List.of(Workload.values());
  private static final int TRANSACTIONS_PER_SECOND = 60;
  private static final int JOBS_PER_SECOND = 5;
  private static final int FEWEST_JOBS = 20;

  /** A worker takes the job, acquires the lock, commits a transaction, and releases the lock. */
  private static final int OPERATIONS_PER_JOB = 4;

  private static final int EDITORS = 18;
  private static final Duration EDITOR_PERIOD = Duration.ofSeconds(2);
  private static final int FLUSHES = 10;
  private static final int BULK_KEYS = 100;
  private static final int BULK_PADDING = 500;
  private static final String EXPIRING = "data/soak/expiring/";
  private static final String ABANDONED = "data/soak/abandoned";
  private static final Duration MOMENT = Duration.ofSeconds(1);
  private static final int MOST_EXPIRING = 5;

  private final SoakSettings settings;
  private final SoakCluster cluster;
  private final Ledger ledger;
  private final Tally tally;
  private final VarveAdmin admin;
  private final VarveClient data;
  private final VarveClient web;
  private final SingleHistory histories;
  private final ManagedChannel etcd;

  LapWorkload(SoakSettings settings, SoakCluster cluster, Ledger ledger, Tally tally)
      throws IOException {
    this.settings = settings;
    this.cluster = cluster;
    this.ledger = ledger;
    this.tally = tally;
    admin = cluster.spared().admin();
    data = cluster.newClient(Account.DATA);
    web = cluster.newClient(Account.WEB);
    Installation installation = cluster.installation();
    histories =
        new SingleHistory(
            data,
            installation.url(),
            installation.trusting("proxy"),
            Account.DATA.token(),
            scaled(TRANSACTIONS_PER_SECOND));
    etcd = cluster.newEtcdChannel();
  }

  private int scaled(int load) {
    return settings.isBrief() ? load / 10 : load;
  }

  /** Checks all that was acknowledged, and removes what an interrupted lap has left. */
  void resume() throws IOException {
    checkLedger();
    admin.checkpoints().forEach(checkpoint -> admin.deleteCheckpoint(checkpoint.id()));
    admin.holds().forEach(hold -> admin.releaseHold(hold.id()));
  }

  /** Runs a lap, and runs {@code fault} while all three teams are working. */
  void run(Executable fault) throws IOException, InterruptedException, ExecutionException {
    long lap = ledger.nextLap();
    SplittableRandom random = new SplittableRandom(lap);
    CountDownLatch end = new CountDownLatch(1);
    List<Future<?>> editors = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < scaled(EDITORS); i++) {
        var editor = new RevertingEditor(web, "web/soak/" + i + "/", tally, random.split());
        editors.add(
            threads.submit(
                () -> {
                  editor.run(EDITOR_PERIOD, end);
                  return editor;
                }));
      }
      try {
        replaceShelf(lap, fault);
        checkLedger();
        cluster.assertNoFailures();
      } finally {
        end.countDown();
      }
    }
    for (Future<?> editor : editors) {
      editor.get();
    }
    flush(); // so that each sample finds an empty memtable
  }

  private void checkLedger() throws IOException {
    for (VarveClient node : cluster.nodes()) {
      ledger.check(node);
    }
  }

  private void replaceShelf(long lap, Executable fault) throws IOException {
    int shelf = Ledger.shelf(lap);
    HoldInfo hold = admin.createHold(Duration.ofHours(1));
    Optional<String> replaced = ledger.begin(lap);
    var _ = data.deleteRange(VarveScan.prefix(Ledger.prefix(shelf)));
    // Shifted, so that each shelf gets each workload.
    int turn = (int) ((lap + lap / WORKLOADS.size()) % WORKLOADS.size());
    Path file = settings.directory().resolve("history.edn");
    long transactions =
        histories.run(WORKLOADS.get(turn), prefix(lap), file, () -> workOnJobs(lap, fault));
    tally.add(Item.TRANSACTIONS, transactions);
    tally.add(Item.OPERATIONS, transactions);
    if (replaced.isPresent()) {
      assertThat(Ledger.digest(cluster.spared().at(hold.revision()), shelf))
          .as("shelf %s at revision %s", shelf, hold.revision())
          .isEqualTo(replaced.get());
    }
    admin.releaseHold(hold.id());
    ledger.end(lap, cluster.spared());
  }

  private static String prefix(long lap) {
    return Ledger.prefix(Ledger.shelf(lap)) + lap + "/";
  }

  private void workOnJobs(long lap, Executable fault) {
    long endNanos = System.nanoTime() + settings.lap().toNanos();
    long jobs = Math.max(FEWEST_JOBS, JOBS_PER_SECOND * settings.lap().toSeconds());
    try (var workers = new LockingWorkers(() -> cluster.newClient(Account.PAY))) {
      workers.workThrough(
          Math.toIntExact(jobs),
          () -> {
            new LargeCommits(data, lap).runAround(fault);
            doChores(lap, endNanos);
          });
      workers.assertHistory().forEach(token -> ledger.assertRises("fencing-token", token));
    } catch (Throwable e) {
      throw new IllegalStateException("Lap " + lap + " has failed.", e);
    }
    tally.add(Item.JOBS, jobs);
    tally.add(Item.OPERATIONS, jobs * OPERATIONS_PER_JOB);
  }

  /** Repeats what a server does rarely, and spreads the flushes over the rest of the lap. */
  private void doChores(long lap, long endNanos)
      throws IOException, InterruptedException, ExecutionException {
    List<String> failedJobs = cluster.failedJobs();
    abandon(lap);
    loadAndWatch(prefix(lap) + "bulk/");
    tally.add(Item.OPERATIONS, new EtcdLap(etcd, Ledger.prefix(Ledger.shelf(lap))).run());
    maintain(() -> admin.prune(PruneOptions.DEFAULT));
    maintain(this::checkpoint);
    var _ = admin.downloadBackup(OutputStream.nullOutputStream(), TransferListener.NONE);
    for (int left = FLUSHES; left > 0; left--) {
      ledger.assertRises(
          "revision", data.put(prefix(lap) + "flushes", Integer.toString(left)).revision());
      flush();
      TimeUnit.NANOSECONDS.sleep((endNanos - System.nanoTime()) / left);
    }
    assertThat(cluster.failedJobs()).as("failed jobs under a stable leader").isEqualTo(failedJobs);
  }

  /** Loads keys in bulk; a scan and a watch must both show exactly those. */
  private void loadAndWatch(String prefix) {
    List<String> keys = IntStream.range(0, BULK_KEYS).mapToObj(i -> prefix + i).sorted().toList();
    String value = prefix + "x".repeat(BULK_PADDING);
    long before = data.put(prefix.replace("bulk/", "before"), "").revision();
    List<String> watched = new ArrayList<>();
    try (WatchStream watch = data.watch(VarveScan.prefix(prefix)).after(before).open()) {
      long last =
          data.bulkLoad(keys.stream().map(key -> VarveOperation.put(key, value))).revision();
      for (long seen = before; seen < last; ) {
        WatchEvent event = watch.next();
        if (event instanceof WatchEvent.Commit commit) {
          commit.changes().forEach(change -> watched.add(change.key().text()));
        }
        seen = event instanceof WatchEvent.ResumePoint point ? point.revision() : seen;
      }
    }
    assertThat(watched).as("keys of a watch").containsExactlyInAnyOrderElementsOf(keys);
    try (Stream<VarveEntry> scan = data.scan(VarveScan.prefix(prefix))) {
      List<String> found = scan.map(entry -> entry.key().text() + entry.text()).toList();
      assertThat(found).as("bulk load").isEqualTo(keys.stream().map(key -> key + value).toList());
    }
  }

  /** Leaves a transaction and a key to expire, and checks those of earlier laps. */
  private void abandon(long lap) {
    assertThat(data.get(ABANDONED)).as("abandoned write").isEmpty();
    if (data.count(VarveScan.prefix(EXPIRING)) > MOST_EXPIRING) {
      throw new IllegalStateException("Keys with a TTL do not expire.");
    }
    var _ = data.put(EXPIRING + lap, VarveValue.text("").expiringAfter(MOMENT));
    // An open transaction retains memtables, so it must expire before the next sample.
    VarveTransaction transaction = data.begin(TransactionOptions.DEFAULT.timeout(MOMENT));
    transaction.put(ABANDONED, "");
    var _ = succeeds(transaction::flush, "TRANSACTION_EXPIRED", "TRANSACTION_FINISHED");
  }

  private void checkpoint() {
    String id = admin.createCheckpoint().id();
    assertThat(admin.verifyCheckpoint(id).problems()).as("problems of checkpoint %s", id).isEmpty();
    admin.deleteCheckpoint(id);
    tally.add(Item.CHECKPOINTS, 1);
  }

  private void flush() {
    maintain(admin::flush);
    tally.add(Item.FLUSHES, 1);
  }

  /** Runs a maintenance job. It waits for a run of the same job that the node has scheduled. */
  static void maintain(Runnable job) {
    await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(() -> succeeds(job, "JOB_RUNNING"));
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

  @Override
  public void close() {
    etcd.shutdownNow();
    web.close();
    histories.close();
    data.close();
  }
}
