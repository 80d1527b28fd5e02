package io.varve.bench.servers;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Repeats a call on platform threads, each of which waits for a result before its next call. */
final class CallLoop {
  private static final int SIGNIFICANT_DIGITS = 2;
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final Call call;
  private final LongSupplier nanoTime;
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
   * @param latencies the nanoseconds from the due time of each successful call to its result
   * @param clientSeconds the processor time of this process
   * @param errors the number of calls that threw
   */
  record Result(
      long calls,
      double rate,
      Histogram latencies,
      double clientSeconds,
      long errors,
      @Nullable Exception firstError) {
    double p99Millis() {
      return latencies.getValueAtPercentile(99) / 1e6;
    }

    @Nullable Double clientMicros() {
      return microsPerCall(clientSeconds);
    }

    /** Prints the errors, if there are any, and returns this result. */
    Result printErrors(ServerSpec server, String workload) {
      if (errors > 0) {
        System.out.printf(
            "%s: %s calls of %s failed, the first with %s%n",
            server.name(), errors, workload, firstError);
      }
      return this;
    }

    /** Divides a time by the number of successful calls. Returns null if no call succeeded. */
    @Nullable Double microsPerCall(double seconds) {
      return calls == 0 ? null : seconds * 1e6 / calls;
    }
  }

  private CallLoop(Call call, LongSupplier nanoTime) {
    this.call = call;
    this.nanoTime = nanoTime;
  }

  /** Makes calls for {@code seconds}, and at least one call on each thread. */
  static Result run(int threads, double seconds, Call call) {
    CallLoop loop = new CallLoop(call, System::nanoTime);
    long deadline = System.nanoTime() + (long) (seconds * 1e9);
    return loop.measure(
        threads,
        (durations, thread) -> {
          do {
            loop.callWhenDue(thread, System.nanoTime(), durations);
          } while (System.nanoTime() - deadline < 0);
        });
  }

  /**
   * Makes all calls that are due in {@code seconds} at {@code rate} calls per second. A latency
   * counts from the due time, so a stall also shows in the calls that waited for a free thread.
   */
  static Result runAtRate(int threads, double seconds, int rate, LongSupplier nanoTime, Call call) {
    CallLoop loop = new CallLoop(call, nanoTime);
    AtomicLong next = new AtomicLong();
    long started = nanoTime.getAsLong();
    return loop.measure(
        threads,
        (durations, thread) -> {
          for (long i = next.getAndIncrement(); i < seconds * rate; i = next.getAndIncrement()) {
            loop.callWhenDue(thread, started + (long) (i * 1e9 / rate), durations);
          }
        });
  }

  private Result measure(int threads, ObjIntConsumer<Histogram> work) {
    List<Histogram> durations =
        Stream.generate(() -> new Histogram(SIGNIFICANT_DIGITS)).limit(threads).toList();
    long cpuBefore = SYSTEM.getProcessCpuTime();
    long started = nanoTime.getAsLong();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (int i = 0; i < threads; i++) {
        int thread = i;
        pool.execute(() -> work.accept(durations.get(thread), thread));
      }
    }
    double elapsedSeconds = (nanoTime.getAsLong() - started) / 1e9;
    double clientSeconds = (SYSTEM.getProcessCpuTime() - cpuBefore) / 1e9;
    Histogram all = new Histogram(SIGNIFICANT_DIGITS);
    durations.forEach(all::add);
    return new Result(
        all.getTotalCount(),
        all.getTotalCount() / elapsedSeconds,
        all,
        clientSeconds,
        errors.sum(),
        firstError.get());
  }

  private void callWhenDue(int thread, long dueNanos, Histogram durations) {
    while (dueNanos - nanoTime.getAsLong() > 0) {
      LockSupport.parkNanos(dueNanos - nanoTime.getAsLong());
    }
    try {
      call.make(thread);
      durations.recordValue(nanoTime.getAsLong() - dueNanos);
    } catch (SQLException | RuntimeException e) {
      errors.increment();
      firstError.compareAndSet(null, e);
    }
  }
}
