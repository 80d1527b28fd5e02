package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.web.VarveServer;
import java.net.URI;
import java.time.Duration;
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
