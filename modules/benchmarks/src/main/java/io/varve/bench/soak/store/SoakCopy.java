package io.varve.bench.soak.store;

import java.util.function.Function;

/**
 * A copy of the keys of a run that is kept by the change feed.
 *
 * @param name for the report
 * @param read gives a span from one state of the copy
 */
public record SoakCopy(String name, Function<KeySpan, Snapshot> read) {}
