package io.varve.txn.bulk;

import io.varve.model.Revision;
import java.util.function.Supplier;

/**
 * A chunk of a bulk load that has been handed to the log.
 *
 * @param number position in the load, from 1
 * @param entries entries given to the writer; several entries for one key become one write
 * @param rate entries per second
 * @param rsd relative standard deviation of the rate over the last chunks
 * @param revision waits until the chunk is committed, and throws if that failed or its outcome is
 *     unknown; any thread may call the supplier, any number of times
 */
public record AdaptiveBatchChunk(
    int number, long entries, double rate, double rsd, Supplier<Revision> revision) {}
