package io.varve.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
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
public final class CallLoop {

  private static final int SIGNIFICANT_DIGITS = 3;
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final Call call;
  private final LongSupplier nanoTime;
  private final LongAdder errors = new LongAdder();
  private final AtomicReference<@Nullable Throwable> firstError = new AtomicReference<>();

  /** One call of a workload. */
  public interface Call {
    void make(int thread) throws Exception;
  }

  /**
   * The result of one run.
   *
   * @param latencies the nanoseconds from the due time of each successful call to its result
   * @param cpuSeconds the processor time of this process
   * @param errors the number of calls that threw
   */
  public record Result(
      int threads,
      double seconds,
      Histogram latencies,
      double cpuSeconds,
      long errors,
      @Nullable Throwable firstError) {

    /** Returns the number of successful calls. */
    public long calls() {
      return latencies.getTotalCount();
    }

    public Round toRound() {
      return new Round(threads, calls(), seconds).withLatencies(latencies);
    }

    /** Returns this result, or throws if a call has failed. */
    public Result requireNoErrors() {
      if (errors > 0) {
        throw new IllegalStateException(
            errors + " calls failed, the first with " + firstError, firstError);
      }
      return this;
    }
  }

  private CallLoop(Call call, LongSupplier nanoTime) {
    this.call = call;
    this.nanoTime = nanoTime;
  }

  /** Makes calls for {@code seconds}, and at least one call on each thread. */
  public static Result run(int threads, double seconds, Call call) {
    CallLoop loop = new CallLoop(call, System::nanoTime);
    long deadline = System.nanoTime() + (long) (seconds * 1e9);
    return loop.measure(
        threads,
        (durations, thread) -> {
          long now = System.nanoTime();
          do {
            now = loop.call(thread, now, durations);
          } while (now - deadline < 0);
        });
  }

  /** Makes {@code count} calls on each thread. */
  public static Result repeat(int threads, int count, Call call) {
    CallLoop loop = new CallLoop(call, System::nanoTime);
    return loop.measure(
        threads,
        (durations, thread) -> {
          long now = System.nanoTime();
          for (int i = 0; i < count; i++) {
            now = loop.call(thread, now, durations);
          }
        });
  }

  /**
   * Makes all calls that are due in {@code seconds} at {@code rate} calls per second. A latency
   * counts from the due time, so a stall also shows in the calls that waited for a free thread.
   */
  public static Result runAtRate(
      int threads, double seconds, int rate, LongSupplier nanoTime, Call call) {
    CallLoop loop = new CallLoop(call, nanoTime);
    AtomicLong next = new AtomicLong();
    long started = nanoTime.getAsLong();
    return loop.measure(
        threads,
        (durations, thread) -> {
          for (long i = next.getAndIncrement(); i < seconds * rate; i = next.getAndIncrement()) {
            long dueNanos = started + (long) (i * 1e9 / rate);
            while (dueNanos - nanoTime.getAsLong() > 0) {
              LockSupport.parkNanos(dueNanos - nanoTime.getAsLong());
            }
            loop.call(thread, dueNanos, durations);
          }
        });
  }

  /** Returns the processor time of this process so far. */
  public static double cpuSeconds() {
    return SYSTEM.getProcessCpuTime() / 1e9;
  }

  private Result measure(int threads, ObjIntConsumer<Histogram> work) {
    List<Histogram> durations =
        Stream.generate(() -> new Histogram(SIGNIFICANT_DIGITS)).limit(threads).toList();
    double cpuBefore = cpuSeconds();
    long started = nanoTime.getAsLong();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (int i = 0; i < threads; i++) {
        int thread = i;
        pool.execute(() -> work.accept(durations.get(thread), thread));
      }
    }
    double seconds = (nanoTime.getAsLong() - started) / 1e9;
    double cpuSeconds = cpuSeconds() - cpuBefore;
    Histogram all = new Histogram(SIGNIFICANT_DIGITS);
    durations.forEach(all::add);
    return new Result(threads, seconds, all, cpuSeconds, errors.sum(), firstError.get());
  }

  /** Makes a call that was due at {@code dueNanos}, and returns the time of its end. */
  private long call(int thread, long dueNanos, Histogram durations) {
    try {
      call.make(thread);
      long ended = nanoTime.getAsLong();
      durations.recordValue(ended - dueNanos);
      return ended;
    } catch (Exception | Error e) {
      errors.increment();
      firstError.compareAndSet(null, e);
      return nanoTime.getAsLong();
    }
  }
}
