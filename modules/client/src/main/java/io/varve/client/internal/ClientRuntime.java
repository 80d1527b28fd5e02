package io.varve.client.internal;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The client's sources of time, randomness, unique ids and threads; tests replace them.
 *
 * @param nanoTime a clock for measuring, in nanoseconds
 * @param random a random number from 0, inclusive, to 1, exclusive
 * @param background runs tasks that no call waits for
 */
public record ClientRuntime(
    Sleeper sleeper,
    LongSupplier nanoTime,
    DoubleSupplier random,
    Supplier<String> uniqueIds,
    Executor background) {
  /** Waits for a given time. */
  public interface Sleeper {
    void sleep(Duration pause) throws InterruptedException;
  }

  public static ClientRuntime real() {
    return new ClientRuntime(
        pause -> Thread.sleep(pause.toMillis(), pause.toNanosPart() % 1_000_000),
        System::nanoTime,
        () -> ThreadLocalRandom.current().nextDouble(),
        () -> UUID.randomUUID().toString(),
        task -> BackgroundThreads.start("varve-nodes", task));
  }
}
