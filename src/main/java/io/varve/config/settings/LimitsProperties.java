package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.model.capacity.HeapShare;
import io.varve.web.limits.CallerRateLimits;
import io.varve.web.limits.ConcurrencySettings;
import io.varve.web.limits.PoolSettings;
import io.varve.web.limits.WebLimits;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * Limits on requests. GET /v1/limits reports them to clients.
 *
 * @param keyBytes maximum size of a key
 * @param valueBytes maximum size of a value
 * @param requestBytes maximum JSON body or bulk line; by default 24MB, less in a small heap, and
 *     more for larger values
 * @param resultBytes maximum keys and values in a transaction or history response, in bytes
 * @param pageBytes bytes of keys and values at which a page ends
 * @param pageEntries maximum entries of a page
 * @param bytesInFlight heap for all request and response bodies; at most a quarter of it by default
 * @param requestBodyTimeout how long a request body may take to arrive, except in bulk loads
 * @param concurrency how many calls of each kind run at a time
 * @param threads how many threads run long work
 * @param perCaller the rates of each caller
 */
@ConfigurationProperties("varve.limits")
public record LimitsProperties(
    @DefaultValue("4KB") DataSize keyBytes,
    @DefaultValue("8MB") DataSize valueBytes,
    @Nullable DataSize requestBytes,
    @DefaultValue("16MB") DataSize resultBytes,
    @DefaultValue("4MB") DataSize pageBytes,
    @DefaultValue("10000") int pageEntries,
    @Nullable DataSize bytesInFlight,
    @DefaultValue("30s") Duration requestBodyTimeout,
    @DefaultValue @NestedConfigurationProperty ConcurrencySettings concurrency,
    @DefaultValue Threads threads,
    @DefaultValue PerCaller perCaller) {
  /**
   * The rates of each caller on this node. Without authentication all callers count as one.
   *
   * @param requestsPerSecond maximum API requests per second per caller; unlimited by default
   * @param bytesPerSecond maximum uncompressed body bytes per second per caller; unlimited by
   *     default
   * @param burst how much time of unused rate a caller may spend at once
   */
  public record PerCaller(
      @Nullable Long requestsPerSecond,
      @Nullable DataSize bytesPerSecond,
      @DefaultValue("2s") Duration burst) {
    public PerCaller {
      var check = new ValueCheck("varve.limits.per-caller");
      check.atLeast("requests-per-second", requestsPerSecond, 1);
      check.atLeast("bytes-per-second", bytesPerSecond, "16KB");
      check.between("burst", burst, "1s", "1h");
    }

    /** Returns the limits of the rate limiter. */
    public CallerRateLimits toLimits() {
      return new CallerRateLimits(
          requestsPerSecond, bytesPerSecond == null ? null : bytesPerSecond.toBytes(), burst);
    }
  }

  /**
   * Platform threads for long work, which share the processors with the short calls.
   *
   * @param work threads for scans and large bodies; one per processor by default
   * @param writes threads for large transactions; by default one per processor, at least 2
   * @param jobs threads for maintenance that operators request
   */
  public record Threads(
      @Nullable Integer work, @Nullable Integer writes, @DefaultValue("4") int jobs) {
    private static final int MAX_THREADS = 1024;
    private static final int MIN_WRITE_THREADS = 2;

    public Threads {
      var check = new ValueCheck("varve.limits.threads");
      check.between("work", work, 1, MAX_THREADS);
      check.between("writes", writes, 1, MAX_THREADS);
      check.between("jobs", jobs, 1, MAX_THREADS);
    }

    PoolSettings toSettings(int processors, int waiting) {
      return new PoolSettings(
          work == null ? processors : work,
          writes == null ? Math.max(MIN_WRITE_THREADS, processors) : writes,
          jobs,
          waiting);
    }
  }

  private static final int DEFAULT_PAGE_ENTRIES = 1_000;
  private static final int HEAP_PART_IN_FLIGHT = 4;
  private static final long DEFAULT_REQUEST_BYTES = HeapShare.of(8, 24 << 20);
  private static final DataSize MAX_KEY = DataSize.ofKilobytes(64);
  private static final DataSize MAX_VALUE = DataSize.ofMegabytes(512);

  public LimitsProperties {
    var check = new ValueCheck("varve.limits");
    check.atLeast("key-bytes", keyBytes, "1B");
    check.atLeast("value-bytes", valueBytes, "1B");
    check.atLeast("request-bytes", requestBytes, "1B");
    check.atLeast("result-bytes", resultBytes, "1B");
    check.atLeast("page-bytes", pageBytes, "1B");
    check.between("page-entries", pageEntries, 1, 1_000_000);
    check.atLeast("bytes-in-flight", bytesInFlight, "1B");
    check.atLeast("request-body-timeout", requestBodyTimeout, "1ms");
    checkConcurrency(concurrency);
  }

  private static void checkConcurrency(ConcurrencySettings concurrency) {
    var check = new ValueCheck("varve.limits.concurrency");
    check.atLeast("reads", concurrency.reads(), 1);
    check.atLeast("writes", concurrency.writes(), 1);
    check.atLeast("scans", concurrency.scans(), 1);
    check.atLeast("streams", concurrency.streams(), 1);
    check.atLeast("bulk-loads", concurrency.bulkLoads(), 1);
    check.atLeast("waiting", concurrency.waiting(), 0);
    check.atLeast("max-wait", concurrency.maxWait(), "0s");
  }

  /** Returns the maximum size of a key; throws if it is above 64 KB. */
  public int keyBytesAsInt() {
    return bounded("varve.limits.key-bytes", keyBytes, MAX_KEY);
  }

  int valueBytesAsInt() {
    return bounded("varve.limits.value-bytes", valueBytes, MAX_VALUE);
  }

  /** By default, a request fits the largest entry, so that an export can be imported. */
  private long requestBytesOrDefault() {
    return requestBytes == null
        ? Math.max(DEFAULT_REQUEST_BYTES, valueBytes.toBytes() * 3 / 2)
        : requestBytes.toBytes();
  }

  private long bytesInFlightOrDefault() {
    return bytesInFlight == null
        ? Runtime.getRuntime().maxMemory() / HEAP_PART_IN_FLIGHT
        : bytesInFlight.toBytes();
  }

  /** Returns the limits that the API enforces and reports. */
  public WebLimits toLimits(StoreProperties store, TransactionProperties transactions) {
    return new WebLimits(
        requestBytesOrDefault(),
        resultBytes.toBytes(),
        pageBytes.toBytes(),
        pageEntries,
        Math.min(pageEntries, DEFAULT_PAGE_ENTRIES),
        store.page().lease(),
        transactions.maxAttempts(),
        bytesInFlightOrDefault(),
        store.idempotency().keepRequests(),
        concurrency,
        threads.toSettings(Runtime.getRuntime().availableProcessors(), concurrency.waiting()));
  }

  static int bounded(String name, DataSize size, DataSize max) {
    if (size.compareTo(max) > 0) {
      throw new InvalidConfigurationPropertyValueException(
          name, size, "It must be at most " + max + ".");
    }
    return Math.toIntExact(size.toBytes());
  }
}
