package io.varve.client;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.admin.CheckpointInfo;
import io.varve.client.admin.PruneOptions;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.VarveLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Locks, queues and watches, against a server process that fails. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(900)
final class CoordinationIT {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinationIT.class);

  /** No such lease is renewed during a test, so only a watch can wake its waiter. */
  private static final Duration LONG_LEASE = Duration.ofHours(1);

  @TempDir private static Path temp;

  private final int port = FreePorts.find(1).getFirst();
  private final URI uri = URI.create("http://127.0.0.1:" + port);
  private final VarveClient varve = VarveClient.connect(uri);
  private final List<ServerProcess> servers = new ArrayList<>();

  @BeforeAll
  void start() throws IOException {
    String name = "server-" + servers.size();
    servers.add(
        ServerProcess.start(
            temp,
            name,
            List.of("-Xmx256m"),
            "--server.port=" + port,
            // A flush or prune of a test would get JOB_RUNNING if it met a scheduled one.
            "--varve.flush.interval=1d",
            "--varve.prune.interval=1d",
            "--varve.log.segment-bytes=64KB"));
  }

  @AfterAll
  void stop() {
    varve.close();
    servers.forEach(ServerProcess::close);
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofVirtual().start(task);
    return task;
  }

  private void awaitContenders(String lock, long count) {
    await().atMost(PATIENCE).until(() -> varve.lock(lock).status().waiters().size() + 1 == count);
  }

  @Test
  void lock_withKilledAndPausedProcesses_hasOneHolderAndRisingTokens() throws Exception {
    int rounds = Integer.getInteger("varve.lock.rounds", 2);
    long before = varve.put("contest-start", "").revision();
    try (LockContest contest = new LockContest(varve, uri, temp.resolve("contest.log"), 48)) {
      for (int round = 0; round < rounds; round++) {
        contest.fill();
        contest.disturb(/* killsHolder= */ round % 2 == 1);
      }
    }
    long last = varve.put(LockProgram.PREFIX + "end", "").revision();

    LockHistory history = new LockHistory();
    try (WatchStream events =
        varve.watch(VarveScan.prefix(LockProgram.PREFIX)).after(before).open()) {
      for (long revision = before; revision < last; ) {
        if (events.next() instanceof WatchEvent.Commit commit) {
          history.add(commit);
          revision = commit.revision();
        }
      }
    }
    LOG.info("{} kills and {} pauses: {}", rounds, rounds, history);
    assertThat(history.takeovers()).isGreaterThanOrEqualTo(rounds);
    assertThat(history.refused()).isPositive();
  }

  @Test
  void waitingConsumer_getsEachJobWithOneRequest() throws Exception {
    int jobs = Integer.getInteger("varve.queue.jobs", 100);
    AtomicInteger requests = new AtomicInteger();
    VarveClient.Builder counted =
        VarveClient.builder(uri).headers(() -> headers(new AtomicBoolean(), requests));
    List<Long> latenciesMicros = new ArrayList<>();
    try (VarveClient client = counted.build();
        QueueConsumer consumer = client.queue("latency").consumer(LONG_LEASE)) {
      assertThat(consumer.poll(Duration.ZERO)).isEmpty();
      requests.set(0);
      assertThat(consumer.poll(Duration.ofSeconds(2))).isEmpty();
      assertThat(requests.getAndSet(0)).as("requests while the queue is empty").isOne();

      for (int i = 0; i < jobs; i++) {
        latenciesMicros.add(deliverOne(consumer, requests) / 1_000);
      }
      assertThat(requests).as("a claim and an acknowledgment for each job").hasValue(2 * jobs);
    }
    latenciesMicros.sort(null);
    LOG.info(
        "{} jobs, from the call of add to the return of take: median {} us, p90 {} us, p99 {} us",
        jobs,
        latenciesMicros.get(jobs / 2),
        latenciesMicros.get(jobs * 9 / 10),
        latenciesMicros.get(jobs * 99 / 100));
  }

  /** Adds a job once the consumer waits, and returns the nanoseconds until it has the job. */
  private long deliverOne(QueueConsumer consumer, AtomicInteger requests) throws Exception {
    FutureTask<Long> taken =
        new FutureTask<>(
            () -> {
              QueueJob job = consumer.take();
              long takenNanos = System.nanoTime();
              assertThat(job.acknowledge()).isTrue();
              return takenNanos;
            });
    int before = requests.get();
    Thread.ofPlatform().daemon().start(taken);
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> requests.get() > before);
    long addedNanos = System.nanoTime();
    varve.queue("latency").add(VarveValue.text("job"));
    return taken.get() - addedNanos;
  }

  @Test
  void watchesLocksAndConsumers_surviveAKilledServer() throws Exception {
    VarveLock lock = varve.lock("restart/lock").lease(LONG_LEASE);
    VarveQueue queue = varve.queue("restart/queue");
    try (WatchStream events = varve.watch(VarveScan.key("restart/key")).open();
        QueueConsumer consumer = queue.consumer(LONG_LEASE);
        HeldLock first = lock.acquire()) {
      FutureTask<HeldLock> waiter = inBackground(lock::acquire);
      FutureTask<QueueJob> taken = inBackground(consumer::take);
      awaitContenders(lock.name(), 2);
      long before = varve.put("restart/key", "before").revision();

      servers.getLast().kill();
      start();

      long after = varve.put("restart/key", "after").revision();
      assertThat(Stream.generate(events::next).filter(WatchEvent.Commit.class::isInstance).limit(2))
          .extracting(event -> ((WatchEvent.Commit) event).revision())
          .containsExactly(before, after);
      String id = queue.add(VarveValue.text("after the restart"));
      assertThat(taken.get().id()).isEqualTo(id);
      assertThat(waiter).isNotDone();
      assertThat(first.release()).isTrue();
      try (HeldLock second = waiter.get()) {
        assertThat(second.token()).isGreaterThan(first.token());
      }
    }
  }

  @Test
  void restore_endsTheHolder_andRevivesTheJobs() throws Exception {
    VarveLock lock = varve.lock("restore/lock");
    VarveQueue queue = varve.queue("restore/queue");
    String id = queue.add(VarveValue.text("done twice"));
    HeldLock restored = varve.lock("restore/older").lease(LONG_LEASE).acquire();
    CheckpointInfo checkpoint = varve.admin().createCheckpoint();
    try (QueueConsumer consumer = queue.consumer(LONG_LEASE);
        HeldLock first = lock.lease(Duration.ofSeconds(6)).acquire()) {
      CountDownLatch lost = new CountDownLatch(1);
      first.onLost(lost::countDown);
      assertThat(consumer.take().acknowledge()).isTrue();
      FutureTask<HeldLock> waiter = inBackground(lock.lease(LONG_LEASE)::acquire);
      await().atMost(PATIENCE).until(() -> waiter.isDone() || !lock.status().waiters().isEmpty());

      assertThat(
              varve.admin().restoreCheckpoint(checkpoint.id(), varve.admin().storeId()).warnings())
          .anyMatch(warning -> warning.contains("may run again"));

      assertThat(varve.run(ConditionalTransaction.when(restored.fence())).succeeded()).isFalse();

      assertThat(consumer.take().id()).isEqualTo(id);
      assertThat(waiter.get().token()).isGreaterThan(first.token());
      lost.await();
      assertThat(varve.run(ConditionalTransaction.when(first.fence())).succeeded()).isFalse();
    }
  }

  @Test
  void trimmedLog_strandsNeitherAWaiterNorAJob() throws Exception {
    VarveLock lock = varve.lock("trim/lock").lease(LONG_LEASE);
    AtomicBoolean isCutOff = new AtomicBoolean();
    AtomicInteger requests = new AtomicInteger();
    try (BreakingNetwork network = new BreakingNetwork(port);
        VarveClient remote =
            VarveClient.builder(URI.create("http://127.0.0.1:" + network.port()))
                .headers(() -> headers(isCutOff, requests))
                .build();
        QueueConsumer consumer = remote.queue("trim/queue").consumer(LONG_LEASE);
        HeldLock first = lock.acquire()) {
      assertThat(consumer.poll(Duration.ZERO)).isEmpty();
      requests.set(0);
      FutureTask<HeldLock> waiter =
          inBackground(remote.lock(lock.name()).lease(LONG_LEASE)::acquire);
      await("its wait").atMost(PATIENCE).until(() -> requests.get() >= 2);
      isCutOff.set(true);
      network.breakAll();
      long cut = varve.put("trim/filler", "").revision();

      String id = varve.queue("trim/queue").add(VarveValue.text("missed"));
      assertThat(first.release()).isTrue();
      varve.put("trim/filler", "x".repeat(100_000)); // the log is trimmed a full file at a time
      varve.admin().flush();
      varve.admin().prune(PruneOptions.DEFAULT.keeping(1, Duration.ZERO));
      assertThatThrownBy(() -> varve.watch(VarveScan.all()).after(cut).open().next())
          .hasMessageContaining("REVISION_PRUNED");
      isCutOff.set(false);

      assertThat(consumer.take().id()).isEqualTo(id);
      assertThat(waiter.get().release()).isTrue();
    }
  }

  /** Counts a request. A client sends no request while its source of headers fails. */
  private static Map<String, String> headers(AtomicBoolean isCutOff, AtomicInteger requests) {
    requests.incrementAndGet();
    if (isCutOff.get()) {
      throw new IllegalStateException("cut off");
    }
    return Map.of();
  }
}
