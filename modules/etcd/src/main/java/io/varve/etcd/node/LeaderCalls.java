package io.varve.etcd.node;

import io.varve.cluster.model.LeaderWait;
import io.varve.etcd.model.EtcdException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Applies {@link LeaderWait} to the calls of the etcd API. */
public final class LeaderCalls {
  private static final long FIRST_POLL_MS = 100;

  /**
   * How long to wait for the response of a former leader, which still responds after it has handed
   * over its leadership.
   */
  private static final long FORMER_LEADER_NANOS = Duration.ofMillis(500).toNanos();

  private LeaderCalls() {}

  /** Repeats an attempt that was certainly not executed, until an election would have ended. */
  public static <T> T retry(Supplier<T> attempt, Consumer<Duration> pause) {
    LeaderWait wait = LeaderWait.begin();
    while (true) {
      try {
        return attempt.get();
      } catch (EtcdException e) {
        if (!e.isRefusedForNow() || wait.isOverdue()) {
          throw e;
        }
      }
      pause.accept(wait.nextPause());
    }
  }

  /** Sends a request to the leader, and waits for the response. Fails as {@link Node#send} does. */
  public static byte[] ask(Node node, long leader, byte[] request) throws IOException {
    CompletableFuture<byte[]> response = node.send(leader, request);
    var ledNanos = new AtomicLong(System.nanoTime());
    try {
      return LeaderWait.forResponse(
          response,
          FIRST_POLL_MS,
          () -> {
            if (node.leaderId() == leader) {
              ledNanos.set(System.nanoTime());
            }
            return System.nanoTime() - ledNanos.get() <= FORMER_LEADER_NANOS;
          });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      response.cancel(false);
      throw new IOException(e);
    }
  }
}
