package io.varve.bench.servers;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The calls that {@link ClientsCommand} measures. Each call picks its keys at random. */
enum ClientWorkload {
  GET,
  PUT,
  TRANSFER;

  private static final int KEYS = 20_000;
  private static final String VALUE = "x".repeat(100);
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  /**
   * The result of one run.
   *
   * @param rate successful calls per second
   * @param clientMicros processor time of this process per successful call; null if none succeeded
   * @param errors the number of calls that threw
   */
  record Result(
      double rate, @Nullable Double clientMicros, long errors, @Nullable Exception firstError) {}

  /** Returns the keys and accounts that the workloads expect in a store. */
  static Map<String, String> initialEntries() {
    Map<String, String> entries = new TreeMap<>();
    for (int i = 0; i < KEYS; i++) {
      entries.put("key" + i, VALUE);
      entries.put("acct" + i, "1000");
    }
    return entries;
  }

  /** Makes calls from {@code threads} platform threads, each of which waits for its results. */
  Result run(StoreClient client, int threads, double seconds) {
    LongAdder calls = new LongAdder();
    LongAdder errors = new LongAdder();
    AtomicReference<@Nullable Exception> firstError = new AtomicReference<>();
    long cpuBefore = SYSTEM.getProcessCpuTime();
    long started = System.nanoTime();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (int i = 0; i < threads; i++) {
        int thread = i;
        pool.execute(
            () -> {
              while (System.nanoTime() - started < seconds * 1e9) {
                try {
                  call(client, thread);
                  calls.increment();
                } catch (SQLException | RuntimeException e) {
                  errors.increment();
                  firstError.compareAndSet(null, e);
                }
              }
            });
      }
    }
    double rate = calls.sum() * 1e9 / (System.nanoTime() - started);
    double micros = (SYSTEM.getProcessCpuTime() - cpuBefore) / 1e3;
    return new Result(
        rate, calls.sum() == 0 ? null : micros / calls.sum(), errors.sum(), firstError.get());
  }

  private void call(StoreClient client, int thread) throws SQLException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int key = random.nextInt(KEYS);
    switch (this) {
      case GET -> client.get(thread, "key" + key);
      case PUT -> client.put(thread, "key" + key, VALUE);
      case TRANSFER ->
          client.transfer(thread, "acct" + key, "acct" + (key + random.nextInt(1, KEYS)) % KEYS);
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
