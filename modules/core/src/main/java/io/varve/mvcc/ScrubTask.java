package io.varve.mvcc;

import java.util.function.LongSupplier;

/**
 * The verification of one file by the scrub.
 *
 * @param file a name that is unique in a data directory, such as {@code db/000012.sst}
 * @param verify reads all of the file and returns the bytes read; does nothing if the file is no
 *     longer in use; throws {@code STORAGE_CORRUPTED} or {@code STORAGE_IO}
 */
public record ScrubTask(String file, LongSupplier verify) {}
