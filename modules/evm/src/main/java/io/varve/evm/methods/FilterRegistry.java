package io.varve.evm.methods;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.evm.rpc.RpcException;
import io.varve.evm.rpc.RpcLimits;
import io.varve.model.capacity.TableUsage;
import java.math.BigInteger;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Keeps the filters of callers in the heap, until they expire. Thread-safe. */
public final class FilterRegistry implements TableUsage.Source {
  private final RpcLimits limits;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final RandomGenerator random;

  /** The filters, in the order of their last use. */
  @GuardedBy("this")
  private final SequencedMap<Name, Installed> filters = new LinkedHashMap<>();

  /**
   * The key of a filter. It includes the caller, so a caller cannot see the filters of other
   * callers.
   */
  private record Name(String caller, BigInteger id) {}

  private record Installed(PollingFilter filter, long usedNanos) {}

  /** Creates an empty registry, whose ids come from {@code random}. */
  public FilterRegistry(RpcLimits limits, LongSupplier nanoTime, RandomGenerator random) {
    this.limits = limits;
    this.nanoTime = nanoTime;
    this.random = random;
  }

  /**
   * Adds a filter and returns its id. The id is random, so an id from before a restart matches no
   * filter.
   */
  synchronized BigInteger add(String caller, PollingFilter filter) {
    expire();
    long own = filters.keySet().stream().filter(name -> name.caller().equals(caller)).count();
    if (filters.size() >= limits.maxFilters() || own >= limits.maxFiltersPerCaller()) {
      throw new RpcException(
          RpcException.LIMIT_EXCEEDED,
          "Too many filters: the limit is %s in all, and %s for each caller. Remove one with eth_uninstallFilter."
              .formatted(limits.maxFilters(), limits.maxFiltersPerCaller()));
    }
    byte[] bytes = new byte[16];
    random.nextBytes(bytes);
    BigInteger id = new BigInteger(1, bytes);
    filters.putLast(new Name(caller, id), new Installed(filter, nanoTime.getAsLong()));
    return id;
  }

  /** Returns a filter, and restarts its expiry. */
  synchronized PollingFilter use(String caller, BigInteger id) {
    expire();
    Name name = new Name(caller, id);
    Installed installed = filters.get(name);
    if (installed == null) {
      // Clients install their filter again when they get this code with these words.
      throw new RpcException(RpcException.REFUSED, "filter not found");
    }
    filters.putLast(name, new Installed(installed.filter(), nanoTime.getAsLong()));
    return installed.filter();
  }

  /** Removes a filter, and returns whether it existed. */
  synchronized boolean remove(String caller, BigInteger id) {
    expire();
    return filters.remove(new Name(caller, id)) != null;
  }

  @Override
  public synchronized List<TableUsage> tables() {
    expire();
    return List.of(new TableUsage("evm_filters", filters.size(), limits.maxFilters(), null));
  }

  @GuardedBy("this")
  private void expire() {
    long oldestNanos = nanoTime.getAsLong() - limits.filterExpiry().toNanos();
    Iterator<Installed> byAge = filters.values().iterator();
    while (byAge.hasNext() && byAge.next().usedNanos() - oldestNanos < 0) {
      byAge.remove();
    }
  }
}
