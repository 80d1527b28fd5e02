package io.varve.bench.servers;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Repeats a call on platform threads, each of which waits for a result before its next call. */
final class CallLoop {
  private static final int SIGNIFICANT_DIGITS = 2;
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final LongAdder errors = new LongAdder();
  private final AtomicReference<@Nullable Exception> firstError = new AtomicReference<>();

  /** One call of a workload. */
  interface Call {
    void make(int thread) throws SQLException;
  }

  /**
   * The result of one run.
   *
   * @param calls the number of successful calls
   * @param rate successful calls per second
   * @param p99Millis the 99th percentile of the durations of the successful calls
   * @param clientSeconds the processor time of this process
   * @param errors the number of calls that threw
   */
  record Result(
      long calls,
      double rate,
      double p99Millis,
      double clientSeconds,
      long errors,
      @Nullable Exception firstError) {
    @Nullable Double clientMicros() {
      return microsPerCall(clientSeconds);
    }

    /** Divides a time by the number of successful calls. Returns null if no call succeeded. */
    @Nullable Double microsPerCall(double seconds) {
      return calls == 0 ? null : seconds * 1e6 / calls;
    }
  }

  private CallLoop() {}

  /** Makes calls for {@code seconds}, and at least one call on each thread. */
  static Result run(int threads, double seconds, Call call) {
    CallLoop loop = new CallLoop();
    List<Histogram> durations =
        Stream.generate(() -> new Histogram(SIGNIFICANT_DIGITS)).limit(threads).toList();
    long cpuBefore = SYSTEM.getProcessCpuTime();
    long started = System.nanoTime();
    long deadline = started + (long) (seconds * 1e9);
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (int i = 0; i < threads; i++) {
        int thread = i;
        pool.execute(() -> loop.repeat(call, thread, deadline, durations.get(thread)));
      }
    }
    double elapsedSeconds = (System.nanoTime() - started) / 1e9;
    double clientSeconds = (SYSTEM.getProcessCpuTime() - cpuBefore) / 1e9;
    Histogram all = new Histogram(SIGNIFICANT_DIGITS);
    durations.forEach(all::add);
    return new Result(
        all.getTotalCount(),
        all.getTotalCount() / elapsedSeconds,
        all.getValueAtPercentile(99) / 1e6,
        clientSeconds,
        loop.errors.sum(),
        loop.firstError.get());
  }

  private void repeat(Call call, int thread, long deadline, Histogram durations) {
    do {
      long started = System.nanoTime();
      try {
        call.make(thread);
        durations.recordValue(System.nanoTime() - started);
      } catch (SQLException | RuntimeException e) {
        errors.increment();
        firstError.compareAndSet(null, e);
      }
    } while (System.nanoTime() - deadline < 0);
  }
}
