package io.varve.web.limits;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Limits how many calls of each kind run at a time, since virtual threads set no bound.
 * Thread-safe.
 *
 * <p>A permit is held while the store works, not while a body is read or a response is written. A
 * slow client therefore costs other clients only the bytes that it holds; see {@link ByteBudget}.
 */
@Component
public final class Bulkheads {
  private final Bulkhead reads;
  private final Bulkhead writes;
  private final Bulkhead scans;
  private final Bulkhead bulkLoads;
  private final Bulkhead streams;

  Bulkheads(WebLimits limits) {
    ConcurrencySettings settings = limits.concurrency();
    this.reads = limit("reads", settings.reads(), settings);
    this.writes = limit("writes", settings.writes(), settings);
    this.scans = limit("scans", settings.scans(), settings);
    this.bulkLoads = limit("bulk loads", settings.bulkLoads(), settings);
    this.streams = limit("streamed scans", settings.streams(), settings);
  }

  private static Bulkhead limit(String kind, int maxRunning, ConcurrencySettings settings) {
    return new Bulkhead(kind, maxRunning, settings.waiting(), settings.maxWait(), System::nanoTime);
  }

  /** The limits, by the name of their kind in a metric. */
  Map<String, Bulkhead> limits() {
    return Map.of(
        "read", reads, "write", writes, "scan", scans, "bulk", bulkLoads, "stream", streams);
  }

  /** Reads a few keys. All methods except {@link #bulkStep} throw {@code TOO_MANY_REQUESTS}. */
  public <T extends @Nullable Object, E extends Exception> T read(Bulkhead.Call<T, E> call)
      throws E {
    return reads.run(call);
  }

  /** Runs and commits a transaction. */
  public <T extends @Nullable Object, E extends Exception> T write(Bulkhead.Call<T, E> call)
      throws E {
    return writes.run(call);
  }

  /** Admits a read whose result is awaited later. */
  public Bulkhead.Permit enterRead() {
    return reads.acquire();
  }

  /** Admits a transaction whose commit is awaited later. */
  public Bulkhead.Permit enterWrite() {
    return writes.acquire();
  }

  /** Whether a read or a write would be admitted without waiting. */
  public boolean admitsAtOnce(boolean isRead) {
    return (isRead ? reads : writes).hasSparePermit();
  }

  /** Reads a page. {@link WorkPools} provides its thread. */
  public <T extends @Nullable Object, E extends Exception> T scan(Bulkhead.Call<T, E> call)
      throws E {
    return scans.run(call);
  }

  /** Runs a step of an admitted bulk load, on lines that have been received. */
  public <T extends @Nullable Object, E extends Exception> T bulkStep(Bulkhead.Call<T, E> call)
      throws E {
    return bulkLoads.runAdmitted(call);
  }

  /** Admits a bulk load. */
  public <T extends @Nullable Object, E extends Exception> T bulkLoad(Bulkhead.Call<T, E> call)
      throws E {
    return bulkLoads.run(call);
  }

  /** Writes a stream of entries, which lasts as long as the client reads. */
  public <T extends @Nullable Object, E extends Exception> T stream(Bulkhead.Call<T, E> call)
      throws E {
    return streams.run(call);
  }
}
