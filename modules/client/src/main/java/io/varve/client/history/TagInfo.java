package io.varve.client.history;

import io.varve.client.VarveKey;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The name of a state of a prefix.
 *
 * @param name the name, which is unique for its prefix
 * @param prefix the keys of the tag; null for all keys
 * @param revision the revision of the state
 * @param time when the tag was set
 * @param author the principal that set the tag, or null
 * @param message the message of the tag, or null
 * @param incomplete whether the tag has lost keys, as by an erasure. Reads of those keys fail
 */
public record TagInfo(
    String name,
    @Nullable VarveKey prefix,
    long revision,
    Instant time,
    @Nullable String author,
    @Nullable String message,
    boolean incomplete) {}
