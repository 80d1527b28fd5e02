package io.varve.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Makes the JVM give back memory that it does not need. This class sets the options that a running
 * JVM accepts, so they also apply to {@code java -jar}. The remaining options are in {@code
 * packaging/memory.sh}.
 */
public final class MemoryTuning {
  /** Limits the native copy that each thread keeps of the largest buffer it has transferred. */
  private static final String CACHED_BUFFER = "jdk.nio.maxCachedBufferSize";

  private static final int CACHED_BUFFER_BYTES = 256 << 10;

  /** How often an idle server collects garbage. G1 shrinks the heap only after marking it. */
  private static final Duration IDLE_COLLECTION_INTERVAL = Duration.ofMinutes(5);

  /** After a marking, at most this percentage of the heap stays free. Java's default is 70. */
  private static final int MAX_FREE_PERCENT = 50;

  private static final int MIN_FREE_PERCENT = 25;

  private MemoryTuning() {}

  /** Sets the options that the operator has not set. Call before the first channel is used. */
  public static void setUp() {
    System.getProperties().putIfAbsent(CACHED_BUFFER, Integer.toString(CACHED_BUFFER_BYTES));
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (isDefault(jvm, "MinHeapFreeRatio") && isDefault(jvm, "MaxHeapFreeRatio")) {
      jvm.setVMOption("MinHeapFreeRatio", Integer.toString(MIN_FREE_PERCENT));
      jvm.setVMOption("MaxHeapFreeRatio", Integer.toString(MAX_FREE_PERCENT));
    }
    if (isDefault(jvm, "G1PeriodicGCInterval")) {
      jvm.setVMOption("G1PeriodicGCInterval", Long.toString(IDLE_COLLECTION_INTERVAL.toMillis()));
    }
  }

  private static boolean isDefault(HotSpotDiagnosticMXBean jvm, String option) {
    try {
      return jvm.getVMOption(option).getOrigin() == VMOption.Origin.DEFAULT;
    } catch (IllegalArgumentException _) {
      return false; // this JVM has no such option
    }
  }
}
