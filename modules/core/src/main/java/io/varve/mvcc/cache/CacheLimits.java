package io.varve.mvcc.cache;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How large a {@link ReadCache} may grow.
 *
 * @param spareBytes how much more memory the process may take, which is negative if the cache must
 *     give memory back; null if only {@code maxBytes} counts
 */
public record CacheLimits(long maxBytes, @Nullable LongSupplier spareBytes) {}
