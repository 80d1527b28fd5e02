package io.varve.mvcc.table;

import io.varve.model.status.LostRevisions;
import org.jspecify.annotations.Nullable;

/**
 * What a start has found.
 *
 * @param recovered the newest revision that is left
 * @param lost the revisions that were once visible and are now lost, or null
 * @param isDamaged whether records are missing that were on stable storage
 * @param isWritable whether this store writes its own log, so that a table may log changes
 * @param isReplica whether the store belongs to a cluster
 */
public record Recovery(
    long recovered,
    @Nullable LostRevisions lost,
    boolean isDamaged,
    boolean isWritable,
    boolean isReplica) {}
