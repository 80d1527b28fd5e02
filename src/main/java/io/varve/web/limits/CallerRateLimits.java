package io.varve.web.limits;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The rate limits of each caller.
 *
 * @param requestsPerSecond calls of the API; null for no limit
 * @param bytesPerSecond uncompressed bytes of bodies and responses; null for no limit
 * @param burst for how long a caller may save up unused rate
 */
public record CallerRateLimits(
    @Nullable Long requestsPerSecond, @Nullable Long bytesPerSecond, Duration burst) {}
