package io.varve.client.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Describes a hold. A hold protects one revision from being pruned, so that the revision stays
 * readable until the hold expires or is released.
 *
 * @param id the id of the hold
 * @param revision the revision that the hold keeps readable
 * @param label the label of the hold, or null if it has no label
 * @param expiresAt the time at which the hold expires
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record HoldInfo(
    String id, long revision, @Nullable String label, Instant expiresAt, String json) {}
