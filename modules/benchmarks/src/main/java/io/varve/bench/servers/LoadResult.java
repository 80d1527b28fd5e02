package io.varve.bench.servers;

import org.jspecify.annotations.Nullable;

/**
 * One measurement of a server.
 *
 * @param seconds the time during which calls were started
 * @param serverCpuSeconds the processor time of all processes of the server
 * @param serverResidentBytes the memory of the server at the end; null if it is unknown
 */
record LoadResult(
    int threads,
    double seconds,
    CallLoop.Result calls,
    double serverCpuSeconds,
    @Nullable Long serverResidentBytes) {}
