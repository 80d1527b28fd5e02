package io.varve.client.admin;

import org.jspecify.annotations.Nullable;

/**
 * The status of a mirror, which is a range of keys that the server continuously copies from another
 * store. Mirrors are configured in the server setting {@code varve.mirrors}.
 *
 * @param name the name of the mirror in the server's settings
 * @param state {@code CONNECTING}, {@code COPYING}, {@code FOLLOWING}, {@code PAUSED}, {@code
 *     BLOCKED} or {@code DISABLED}
 * @param reason the reason why the mirror is not following its source; null while the mirror is
 *     following
 * @param revision the newest revision of the source that the mirror has applied; null before the
 *     first copy
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record MirrorInfo(
    String name, String state, @Nullable String reason, @Nullable Long revision, String json) {}
