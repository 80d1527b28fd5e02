package io.varve.config.properties;

import io.varve.web.limits.CallerRateLimits;
import io.varve.web.limits.ConcurrencySettings;
import io.varve.web.limits.PoolSettings;
import io.varve.web.limits.WebLimits;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * Limits on requests. GET /v1/limits reports them to clients.
 *
 * @param keyBytes maximum size of a key
 * @param valueBytes maximum size of a value
 * @param requestBytes maximum JSON body or bulk line; by default 24MB, more for larger values
 * @param resultBytes maximum keys and values in a transaction or history response, in bytes
 * @param pageBytes bytes of keys and values at which a page ends
 * @param pageEntries maximum entries of a page
 * @param bytesInFlight heap for all request and response bodies; a quarter of it by default
 * @param requestBodyTimeout how long a request body may take to arrive, except in bulk loads
 * @param concurrency how many calls of each kind run at a time
 * @param threads how many threads run long work
 * @param perCaller the rates of each caller
 */
@Validated
@ConfigurationProperties("varve.limits")
public record LimitsProperties(
    @NotNull @MinDataSize("1B") @DefaultValue("4KB") DataSize keyBytes,
    @NotNull @MinDataSize("1B") @DefaultValue("8MB") DataSize valueBytes,
    @Nullable @MinDataSize("1B") DataSize requestBytes,
    @NotNull @MinDataSize("1B") @DefaultValue("16MB") DataSize resultBytes,
    @NotNull @MinDataSize("1B") @DefaultValue("4MB") DataSize pageBytes,
    @Min(1) @Max(1_000_000) @DefaultValue("10000") int pageEntries,
    @Nullable @MinDataSize("1B") DataSize bytesInFlight,
    @NotNull @DurationMin(millis = 1) @DefaultValue("30s") Duration requestBodyTimeout,
    @Valid @DefaultValue @NestedConfigurationProperty ConcurrencySettings concurrency,
    @Valid @DefaultValue Threads threads,
    @Valid @DefaultValue PerCaller perCaller) {
  /**
   * The rates of each caller on this node. Without authentication all callers count as one.
   *
   * @param requestsPerSecond maximum API requests per second per caller; unlimited by default
   * @param bytesPerSecond maximum uncompressed body bytes per second per caller; unlimited by
   *     default
   * @param burst how much time of unused rate a caller may spend at once
   */
  public record PerCaller(
      @Nullable @Min(1) Long requestsPerSecond,
      @Nullable @MinDataSize("16KB") DataSize bytesPerSecond,
      @NotNull @DurationMin(seconds = 1) @DurationMax(hours = 1) @DefaultValue("2s")
          Duration burst) {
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
      @Nullable @Min(1) @Max(MAX_THREADS) Integer work,
      @Nullable @Min(1) @Max(MAX_THREADS) Integer writes,
      @Min(1) @Max(MAX_THREADS) @DefaultValue("4") int jobs) {
    private static final int MAX_THREADS = 1024;
    private static final int MIN_WRITE_THREADS = 2;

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
  private static final DataSize DEFAULT_REQUEST = DataSize.ofMegabytes(24);
  private static final DataSize MAX_KEY = DataSize.ofKilobytes(64);
  private static final DataSize MAX_VALUE = DataSize.ofMegabytes(512);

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
        ? Math.max(DEFAULT_REQUEST.toBytes(), valueBytes.toBytes() * 3 / 2)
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
