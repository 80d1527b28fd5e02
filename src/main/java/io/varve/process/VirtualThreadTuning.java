package io.varve.process;

/**
 * Sets how many platform threads carry virtual threads.
 *
 * <p>The JDK uses one carrier for each processor. On two processors, two native calls that hang, or
 * two computations that never wait, would hold up all virtual threads. With more carriers than
 * processors, the operating system shares the processors out among them. Long work runs on pools of
 * its own; see docs/adr/0010.
 */
public final class VirtualThreadTuning {
  static final String PARALLELISM = "jdk.virtualThreadScheduler.parallelism";

  private static final int PER_PROCESSOR = 4;
  private static final int MIN_CARRIERS = 16;

  private VirtualThreadTuning() {}

  /**
   * Sets the number of carriers, unless the operator has set it. Call before the first virtual
   * thread.
   */
  public static void setUp(int processors) {
    if (System.getProperty(PARALLELISM) == null) {
      System.setProperty(
          PARALLELISM, Integer.toString(Math.max(MIN_CARRIERS, PER_PROCESSOR * processors)));
    }
  }
}
