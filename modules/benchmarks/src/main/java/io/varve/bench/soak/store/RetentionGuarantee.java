package io.varve.bench.soak.store;

import java.time.Duration;

/**
 * What a store has promised to keep of the past.
 *
 * @param versions of each key at least
 * @param age every revision that was the newest so long ago at most
 */
public record RetentionGuarantee(int versions, Duration age) {}
