package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.lock.HeldLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A queue and a lock in a store that the queue has filled. */
@Tag("system")
@NullMarked
final class FullQueueIT {
  @Test
  void queueThatHasFilledTheQuota_isWorkedOff_whileALockIsTakenAndReleased(@TempDir Path directory)
      throws Exception {
    try (var server =
            ServerProcess.start(
                directory, "server", List.of("-Xmx256m"), "--varve.disk.max-store-bytes=32MB");
        var client = VarveClient.connect(URI.create("http://127.0.0.1:" + server.port()))) {
      VarveQueue queue = client.queue("work");
      var random = new Random(1);
      try (QueueConsumer consumer = queue.consumer()) {
        // The first alarms end by themselves, once the commit log is trimmed.
        await()
            .atMost(ServerProcess.PATIENCE.multipliedBy(3))
            .until(
                () -> {
                  fill(queue, random);
                  try (HeldLock lock = client.lock("report").acquire()) {
                    acknowledgeOne(consumer);
                    assertThat(lock.release()).isTrue();
                  }
                  return client.admin().status().problems().stream()
                      .anyMatch(problem -> problem.startsWith("Writes are refused"));
                });
        while (queue.size() > 0) {
          acknowledgeOne(consumer);
        }
      }
    }
  }

  private static void fill(VarveQueue queue, Random random) {
    VarveException full =
        catchThrowableOfType(
            VarveException.class,
            () -> {
              for (byte[] job = new byte[100_000]; queue.size() < 10_000; ) {
                random.nextBytes(job);
                var _ = queue.add(VarveValue.of(job));
              }
            });
    assertThat(full.status()).isEqualTo(507);
    assertThat(full).hasMessageContaining("writes resume automatically below");
  }

  private static void acknowledgeOne(QueueConsumer consumer) throws InterruptedException {
    try (QueueJob job = consumer.take()) {
      assertThat(job.acknowledge(VarveOperation.put("last-result", job.id()))).isTrue();
    }
  }
}
