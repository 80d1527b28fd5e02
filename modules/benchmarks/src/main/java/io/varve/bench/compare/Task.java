package io.varve.bench.compare;

import io.varve.bench.stores.ContenderKind;
import java.nio.file.Path;

/**
 * A round that a worker runs. Workers of earlier builds get the same JSON.
 *
 * @param directory that of a new store, which the rounds of increments share
 * @param entries the entries of a load
 */
record Task(
    Workload workload, ContenderKind kind, Path directory, int threads, int seconds, int entries) {}
