package io.varve.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A hold, which keeps a revision readable until it expires or is released.
 *
 * @param id the id of the hold
 * @param revision the revision that it keeps readable
 * @param label its label, or null
 * @param expiresAt when it expires
 * @param json the server's whole response, with the members that have no component here
 */
public record HoldInfo(
    String id, long revision, @Nullable String label, Instant expiresAt, String json) {}
