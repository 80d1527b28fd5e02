package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * A range that the server mirrors from another store, as set in {@code varve.mirrors}.
 *
 * @param name the name in the settings
 * @param state {@code CONNECTING}, {@code COPYING}, {@code FOLLOWING}, {@code PAUSED}, {@code
 *     BLOCKED} or {@code DISABLED}
 * @param reason why it does not follow its source; null while it does
 * @param revision the newest revision of the source that is applied; null before the first copy
 * @param json the server's whole response, with the members that have no component here
 */
public record MirrorInfo(
    String name, String state, @Nullable String reason, @Nullable Long revision, String json) {}
