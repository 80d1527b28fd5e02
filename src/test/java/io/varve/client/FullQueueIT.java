package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.varve.ServerProcess;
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

      try (HeldLock lock = client.lock("report").acquire();
          QueueConsumer consumer = queue.consumer()) {
        assertThat(client.admin().status().problems())
            .singleElement()
            .asString()
            .startsWith("Writes are refused");
        while (queue.size() > 0) {
          try (QueueJob job = consumer.take()) {
            assertThat(job.acknowledge(VarveOperation.put("last-result", job.id()))).isTrue();
          }
        }
        assertThat(lock.release()).isTrue();
      }
    }
  }
}
