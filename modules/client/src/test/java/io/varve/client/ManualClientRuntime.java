package io.varve.client;

import io.varve.client.internal.ClientRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Time that passes only by waiting, no chance, and names that count up. For one thread. */
public final class ManualClientRuntime {
  private final List<Duration> pauses = new ArrayList<>();
  private long nanos;
  private double chance;
  private int names;

  public ClientRuntime runtime() {
    return new ClientRuntime(
        this::sleep, () -> nanos, () -> chance, () -> "name" + ++names, Runnable::run);
  }

  /** Lets time pass. */
  public void pass(Duration duration) {
    nanos += duration.toNanos();
  }

  private void sleep(Duration pause) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    pauses.add(pause);
    nanos += pause.toNanos();
  }

  public void chance(double next) {
    chance = next;
  }

  /** How long it was waited, time for time, in ms. */
  public List<Long> pausesMs() {
    return pauses.stream().map(Duration::toMillis).toList();
  }
}
