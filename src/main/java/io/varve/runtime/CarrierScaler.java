package io.varve.runtime;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Sets how many platform threads carry virtual threads (see docs/internals/service.md).
 *
 * <p>Short requests are cheapest with one carrier for each processor, since carriers then rarely
 * sleep. But a native call or a computation keeps its carrier, so two such calls could hold up all
 * requests. The scaler therefore allows many carriers while the usual few carriers are blocked or
 * are reading from disk. Used by one thread.
 */
public final class CarrierScaler {
  static final String PARALLELISM = "jdk.virtualThreadScheduler.parallelism";

  /** After this many ticks without a need for many carriers, the scaler returns to few. */
  static final int QUIET_TICKS = 100;

  /** Ticks with queued threads between checks of disk reads, which read a file per thread. */
  static final int DISK_TICKS = 10;

  /** How many ticks a probe may wait. Ticks are counted, so a JVM pause counts as one tick. */
  private static final int LATE_TICKS = 2;

  private static final Duration TICK = Duration.ofMillis(10);

  /** The tick after {@link #QUIET_TICKS} in which no virtual thread has waited. */
  private static final Duration IDLE_TICK = Duration.ofMillis(100);

  /** With a single carrier, one call that reads the disk would hold up all other calls. */
  private static final int MIN_FEW = 2;

  private static final int MIN_MANY = 16;
  private static final int MANY_PER_PROCESSOR = 4;

  private final VirtualThreadSchedulerMXBean scheduler;
  private final int few;
  private final int many;
  private final LongSupplier diskReadBytes;

  private volatile boolean isProbeWaiting;
  private int probeTicks;
  private int quietTicks;
  private int idleTicks;
  private int diskTicks;
  private long lastReadBytes;

  CarrierScaler(
      VirtualThreadSchedulerMXBean scheduler, int few, int many, LongSupplier diskReadBytes) {
    this.scheduler = scheduler;
    this.few = few;
    this.many = many;
    this.diskReadBytes = diskReadBytes;
  }

  /**
   * Starts with many carriers, and scales them from then on, unless the operator has set their
   * number. Call before the first virtual thread.
   */
  public static void start(int processors) {
    if (System.getProperty(PARALLELISM) != null) {
      return;
    }
    int few = Math.max(MIN_FEW, processors);
    int many = Math.max(MIN_MANY, MANY_PER_PROCESSOR * processors);
    System.setProperty(PARALLELISM, Integer.toString(many));
    if (CarrierIoCounters.areAvailable()) {
      Thread.ofPlatform().name("varve-carriers").daemon().start(() -> run(few, many));
    }
  }

  private static void run(int few, int many) {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    var scaler = new CarrierScaler(scheduler, few, many, CarrierIoCounters::diskReadBytes);
    try {
      while (true) {
        LockSupport.parkNanos((scaler.idleTicks < QUIET_TICKS ? TICK : IDLE_TICK).toNanos());
        scaler.tick();
      }
    } finally {
      scheduler.setParallelism(many);
    }
  }

  void tick() {
    boolean hasQueue = scheduler.getQueuedVirtualThreadCount() > 0;
    idleTicks = hasQueue ? 0 : Math.min(idleTicks + 1, QUIET_TICKS);
    if (hasQueue && (isProbeLate() || hasReadFromDisk())) {
      quietTicks = 0;
      scheduler.setParallelism(many);
      wakeCarrier();
    } else if (quietTicks < QUIET_TICKS) {
      quietTicks++;
    } else if (scheduler.getParallelism() > few && scheduler.getMountedVirtualThreadCount() < few) {
      scheduler.setParallelism(few);
    }
  }

  /** Keeps an empty virtual thread in the queue, and returns whether it has waited too long. */
  private boolean isProbeLate() {
    if (isProbeWaiting) {
      return ++probeTicks >= LATE_TICKS;
    }
    isProbeWaiting = true;
    probeTicks = 0;
    Thread.startVirtualThread(() -> isProbeWaiting = false);
    return false;
  }

  private boolean hasReadFromDisk() {
    diskTicks = (diskTicks + 1) % DISK_TICKS;
    if (diskTicks != 0) {
      return false;
    }
    long before = lastReadBytes;
    lastReadBytes = diskReadBytes.getAsLong();
    return lastReadBytes != before;
  }

  /**
   * Wakes a carrier. The scheduler does that only when a task enters an empty queue, and each
   * thread submits to a queue of its own choice. This thread's queue contains the probe, so a new
   * thread submits the task. If that thread's queue is not empty either, the next tick tries again.
   */
  private void wakeCarrier() {
    if (probeTicks >= LATE_TICKS && scheduler.getMountedVirtualThreadCount() < many) {
      Thread.ofPlatform().daemon().start(() -> Thread.startVirtualThread(() -> {}));
    }
  }
}
