package io.varve.mirror;

import io.varve.model.Key;
import io.varve.model.MirroredRange;
import org.jspecify.annotations.Nullable;

/**
 * Which range a follower follows, and where it keeps it.
 *
 * @param name the name of the follower, unique in this store
 * @param source the address of the other store, for display; null if the settings have none
 * @param prefix the prefix of the keys in the other store
 * @param into the prefix of the keys in this store, in place of {@code prefix}
 * @param overwrite whether keys may be deleted that exist when the follower begins
 */
public record MirrorSettings(
    String name, @Nullable String source, Key prefix, Key into, boolean overwrite) {
  MirroredRange range() {
    return new MirroredRange(name, into, prefix);
  }
}
