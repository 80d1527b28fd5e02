package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.varve.web.VarveServer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Queues, against a server. */
@VarveServer
@Timeout(180)
final class QueueIT {
  private static final Duration LONG_LEASE = Duration.ofHours(1);

  private final URI uri;
  private final VarveClient varve;

  QueueIT(@LocalServerPort int port) {
    uri = URI.create("http://127.0.0.1:" + port);
    varve = VarveClient.connect(uri);
  }

  @AfterEach
  void close() {
    varve.close();
  }

  private void fill(VarveQueue queue, int jobs) {
    varve.run(
        ConditionalTransaction.of(
            IntStream.range(0, jobs)
                .mapToObj(i -> queue.addition(VarveValue.text(Integer.toString(i))))
                .toArray(VarveOperation[]::new)));
  }

  @Test
  void acknowledge_removesAllKeysOfTheJob() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/done");
    byte[] largest = new byte[8 << 20];
    Arrays.fill(largest, (byte) 0xFF);
    VarveValue value = VarveValue.of(largest).as("image/png");
    String id = queue.add(value);
    try (QueueConsumer consumer = queue.consumer(LONG_LEASE);
        QueueJob job = consumer.take()) {
      assertThat(job.id()).isEqualTo(id);
      assertThat(job.value()).isEqualTo(value);
      assertThat(job.deliveries()).isEqualTo(1);
      assertThat(queue.size()).isEqualTo(1);
      assertThat(consumer.poll(Duration.ofMillis(50))).isEmpty();
      assertThat(job.acknowledge()).isTrue();
      assertThat(job.acknowledge()).isFalse();
    }
    assertThat(varve.keys(Scan.prefix("queue-it/done"))).isEmpty();
  }

  @Test
  void releasedJob_isDeliveredAgain_afterItsDelay() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/released");
    fill(queue, 2);
    try (QueueConsumer consumer = queue.consumer(LONG_LEASE)) {
      QueueJob first = consumer.take();
      consumer.take().release(Duration.ofHours(1));
      first.close();
      QueueJob again = consumer.take();
      again.release(Duration.ofMillis(100));
      QueueJob last = consumer.take();

      assertThat(List.of(first, again, last)).extracting(QueueJob::id).containsOnly(first.id());
      assertThat(last.deliveries()).isEqualTo(3);
      assertThat(again.acknowledge(VarveOperation.put("queue-it/stale", "x"))).isFalse();
      assertThat(varve.get("queue-it/stale")).isEmpty();
      assertThat(last.acknowledge()).isTrue();
      assertThat(consumer.poll(Duration.ZERO)).isEmpty();
    }
  }

  @Test
  void failedJob_waits_andKeepsItsError() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/failed");
    fill(queue, 4);
    try (QueueConsumer consumer =
        queue.consumer(LONG_LEASE, new RedeliveryPolicy(3, LONG_LEASE, LONG_LEASE))) {
      assertThat(
              consumer.take().fail(new IllegalStateException("no mail", new IOException("down"))))
          .isEqualTo(QueueJob.Outcome.DELAYED);
      consumer.take().close();
      assertThat(consumer.take().value().text()).isEqualTo("2");
    }
    assertThat(queue.jobs(10))
        .extracting(JobInfo::state, JobInfo::failures)
        .containsExactly(
            tuple(JobInfo.State.DELAYED, 1L),
            tuple(JobInfo.State.DELAYED, 1L),
            tuple(JobInfo.State.RUNNING, 0L),
            tuple(JobInfo.State.READY, 0L));
    assertThat(queue.jobs(1).getFirst().error())
        .isEqualTo("java.lang.IllegalStateException: no mail; caused by java.io.IOException: down");
    QueueStatus status = queue.status();
    assertThat(status).isEqualTo(new QueueStatus(1, 1, 2, 0, status.oldest()));
    assertThat(status.oldest()).isNotNull();
    assertThat(
            varve
                .scan(Scan.prefix("queue-it/failed/"))
                .filter(entry -> entry.value().expiresAt().isEmpty()))
        .as("only the jobs are permanent")
        .hasSize(4);
  }

  @Test
  void defaultPolicy_doublesItsDelays() {
    assertThat(
            IntStream.of(1, 2, 9, 10, 1_000)
                .mapToLong(failures -> RedeliveryPolicy.DEFAULT.delay(failures, 0).toSeconds()))
        .containsExactly(1L, 2L, 256L, 300L, 300L);
  }

  @Test
  void lastFailure_makesADeadLetter_whichIsRequeuedWithAllAttempts() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/letters");
    VarveValue value = VarveValue.json("{}");
    String id = queue.add(value);
    var conflict =
        new VarveException(
            Problem.of(409, Problem.TRANSACTION_CONFLICT, "", false), FailureKind.REFUSED, null);
    try (QueueConsumer consumer =
        queue.consumer(LONG_LEASE, new RedeliveryPolicy(2, Duration.ZERO, Duration.ZERO))) {
      for (int i = 0; i < QueueConsumer.MAX_ABANDONED_DELIVERIES + 1; i++) {
        assertThat(consumer.take().fail(new IllegalStateException(conflict)))
            .isEqualTo(QueueJob.Outcome.NOT_COUNTED);
      }
      assertThat(consumer.take().fail(new IOException("first")))
          .isEqualTo(QueueJob.Outcome.DELAYED);
      assertThat(consumer.take().fail(new IOException("last")))
          .isEqualTo(QueueJob.Outcome.DEAD_LETTER);

      assertThat(queue.status()).isEqualTo(new QueueStatus(0, 0, 0, 1, null));
      assertThat(queue.deadLetters(10))
          .extracting(JobInfo::id, JobInfo::value, JobInfo::failures, JobInfo::error)
          .containsExactly(tuple(id, value, 2L, "java.io.IOException: last"));
      assertThat(queue.deadLetters(1).getFirst().time())
          .isCloseTo(
              varve.history(queue.deadPrefix() + id).versions().getFirst().time(),
              within(LONG_LEASE.dividedBy(2)));
      assertThat(queue.requeue(id)).isTrue();
      assertThat(queue.requeue(id)).isFalse();
      QueueJob again = consumer.take();
      assertThat(List.of(again.id(), again.value(), again.attempt()))
          .containsExactly(id, value, 1L);
      assertThat(again.acknowledge()).isTrue();
    }
    assertThat(varve.keys(Scan.prefix("queue-it/letters"))).isEmpty();
  }

  @Test
  void requeueAll_movesEveryDeadLetter() {
    VarveQueue queue = varve.queue("queue-it/all");
    varve.batch(
        IntStream.range(0, 250)
            .mapToObj(i -> VarveOperation.put(queue.deadPrefix() + i, "job"))
            .toList());
    varve.put(queue.jobPrefix() + 7, "another job with this id");

    assertThat(queue.requeueAll()).isEqualTo(249);

    assertThat(queue.size()).isEqualTo(250);
    assertThat(queue.deadLetters(10)).extracting(JobInfo::id).containsExactly("7");
  }

  @Test
  void jobThatKillsItsConsumers_becomesADeadLetter() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/poison");
    String id = queue.add(VarveValue.text("poison"));
    String next = queue.add(VarveValue.text("good"));
    varve.put(queue.deliveriesPrefix() + id, "" + QueueConsumer.MAX_ABANDONED_DELIVERIES);
    varve.put(queue.deliveriesPrefix() + next, "" + (QueueConsumer.MAX_ABANDONED_DELIVERIES - 1));
    try (QueueConsumer consumer = queue.consumer(LONG_LEASE)) {
      assertThat(consumer.take().id()).isEqualTo(next);
    }
    assertThat(queue.deadLetters(10)).extracting(JobInfo::id).containsExactly(id);
  }

  @Test
  void canceledJob_commitsNothing_andLeavesNoKey() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/canceled");
    fill(queue, 3);
    try (QueueConsumer consumer = queue.consumer(LONG_LEASE);
        QueueJob one = consumer.take();
        QueueJob two = consumer.take();
        QueueJob dead = consumer.take();
        ClientTransaction early = varve.begin()) {
      dead.reject("malformed");
      early.put("queue-it/canceled-result", "x");
      two.acknowledge(early);

      assertThat(List.of(one, two, dead)).allMatch(job -> queue.cancel(job.id()));

      assertThat(queue.cancel(one.id())).isFalse();
      assertThat(one.acknowledge(VarveOperation.put("queue-it/canceled-result", "x"))).isFalse();
      assertThat(early.commit()).isInstanceOf(CommitOutcome.Conflicted.class);
      assertThatThrownBy(() -> two.acknowledge(varve.begin()))
          .hasMessageContaining(Problem.JOB_LOST);
    }
    assertThat(varve.keys(Scan.prefix("queue-it/canceled"))).isEmpty();
  }

  @Test
  void transaction_acknowledgesOnlyTheLatestDelivery_despiteRenewals() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/transaction");
    String claim = queue.claimPrefix() + queue.add(VarveValue.text("job"));
    var longest =
        ClientTransactionOptions.DEFAULT.timeout(ClientTransactionOptions.LONGEST_TIMEOUT);
    try (QueueConsumer consumer = queue.consumer(LONG_LEASE);
        QueueJob stale = consumer.take();
        ClientTransaction late = varve.begin();
        ClientTransaction work = varve.begin(longest)) {
      stale.acknowledge(late);
      varve.delete(claim);
      try (QueueJob job = consumer.take()) {
        assertThat(late.commit()).isInstanceOf(CommitOutcome.Conflicted.class);
        assertThatThrownBy(() -> stale.acknowledge(work)).hasMessageContaining(Problem.JOB_LOST);
        assertThat(work.expiresAt()).isAfter(Instant.now().plusSeconds(60));
        varve.run(ConditionalTransaction.of(VarveOperation.touch(claim, LONG_LEASE)));
        job.acknowledge(work);
        assertThat(work.commit()).isInstanceOf(CommitOutcome.Committed.class);
      }
    }
    assertThat(varve.keys(Scan.prefix("queue-it/transaction"))).isEmpty();
  }

  @Test
  void discover_skipsLargeFolders_butFindsWhatIsBesideThem() throws InterruptedException {
    int many = 2 * DiscoveryScan.PAGE_KEYS + 100;
    varve.batch(
        IntStream.range(0, many).mapToObj(i -> VarveOperation.put("find/data/" + i, "")).toList());
    fill(varve.queue("find/deep"), many);
    fill(varve.queue("find/data"), 1);
    fill(varve.queue("find/data/hidden"), 1);
    varve.put("find/letters/_dead/1", "job");
    varve.put("find/idle/_holder", "of a crashed holder");
    try (HeldLock _ = varve.lock("find/lock").acquire()) {
      assertThat(varve.discover("find/", false))
          .isEqualTo(
              new DiscoveryResult(
                  List.of("find/lock"),
                  List.of("find/data", "find/deep", "find/letters"),
                  List.of("find/data/"),
                  null));
      assertThat(varve.discover("find/data/", false).queues())
          .containsExactly("find/data", "find/data/hidden");
      assertThat(varve.discover("", true).queues()).contains("find/data/hidden");
    }
  }

  @Test
  void jobOfADeadConsumer_isDeliveredAgain() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/dead");
    fill(queue, 1);
    CountDownLatch lost = new CountDownLatch(1);
    try (VarveClient dying = VarveClient.connect(uri)) {
      dying.queue("queue-it/dead").consumer(Duration.ofSeconds(1)).take().onLost(lost::countDown);
    }
    lost.await();
    try (QueueConsumer consumer = queue.consumer(LONG_LEASE)) {
      assertThat(consumer.take().deliveries()).isEqualTo(2);
    }
  }

  @Test
  void backlogBeyondTheMemoryOfAConsumer_isDeliveredInOrder() throws InterruptedException {
    VarveQueue queue = varve.queue("queue-it/backlog");
    int jobs = 2 * ReadyJobs.MAX_IDS + 10;
    try (QueueConsumer early = queue.consumer(LONG_LEASE)) {
      assertThat(early.poll(Duration.ZERO)).isEmpty();
      fill(queue, jobs);
      // Leased by another consumer, but for three: at the start, in a later page, and at the end.
      List<VarveKey> keys = new ArrayList<>(varve.keys(Scan.prefix(queue.jobPrefix())).toList());
      assertThat(early.take().value().text()).isEqualTo("0");
      keys.removeAll(List.of(keys.getFirst(), keys.get(1_200), keys.get(1_700), keys.getLast()));
      varve.batch(
          keys.stream()
              .map(key -> VarveOperation.put(key.text().replace("_jobs", "_claims"), "other"))
              .toList());

      try (QueueConsumer late = queue.consumer(LONG_LEASE)) {
        assertThat(late.take().value().text()).isEqualTo("1200");
      }
      assertThat(early.take().value().text()).isEqualTo("1700");
      assertThat(early.take().value().text()).isEqualTo(Integer.toString(jobs - 1));
      assertThat(early.poll(Duration.ZERO)).isEmpty();
    }
  }

  @Test
  void competingConsumers_acknowledgeEachJobOnce() throws Exception {
    VarveQueue queue = varve.queue("queue-it/shared");
    fill(queue, 60);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        QueueConsumer one = queue.consumer(LONG_LEASE);
        QueueConsumer two = queue.consumer(LONG_LEASE)) {
      List<Future<Long>> deliveries = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        QueueConsumer consumer = i % 2 == 0 ? one : two;
        deliveries.add(threads.submit(() -> sum(consumer.take())));
      }
      IntStream.range(0, 40).forEach(_ -> queue.add(VarveValue.text("1")));
      for (Future<Long> each : deliveries) {
        assertThat(each.get()).isEqualTo(1);
      }
    }
    assertThat(varve.get("queue-it/sum", Integer.class)).contains(59 * 60 / 2 + 40);
    assertThat(queue.size()).isZero();
  }

  private static long sum(QueueJob job) {
    long number = Long.parseLong(job.value().text());
    assertThat(job.acknowledge(VarveOperation.add("queue-it/sum", number))).isTrue();
    return job.deliveries();
  }

  @Test
  void close_ofTheConsumerOrItsClient_endsTheWait() {
    QueueConsumer consumer = varve.queue("queue-it/closed").consumer();
    FutureTask<QueueJob> first = new FutureTask<>(consumer::take);
    FutureTask<QueueJob> second = new FutureTask<>(varve.queue("queue-it/closed").consumer()::take);
    Thread.ofVirtual().start(first);
    Thread.ofVirtual().start(second);

    consumer.close();
    assertThatThrownBy(first::get).hasCauseInstanceOf(IllegalStateException.class);
    varve.close();
    assertThatThrownBy(second::get).hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void add_refusesAnExpiry() {
    VarveValue expiring = VarveValue.text("x").expiringAfter(LONG_LEASE);
    assertThatThrownBy(() -> varve.queue("queue-it/expiring").add(expiring))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
