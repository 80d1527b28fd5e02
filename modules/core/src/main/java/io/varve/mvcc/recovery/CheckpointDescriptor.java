package io.varve.mvcc.recovery;

import io.varve.model.Revision;
import io.varve.model.StoreId;

/**
 * Describes the content of a checkpoint.
 *
 * @param storeId the store it was made of
 * @param revision all commits up to this revision are in the checkpoint's SST files
 * @param ceiling no revision above this had been reserved
 * @param formatVersion the version of the on-disk format
 */
public record CheckpointDescriptor(
    StoreId storeId, Revision revision, Revision ceiling, int formatVersion) {}
