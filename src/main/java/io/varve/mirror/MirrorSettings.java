package io.varve.mirror;

import io.varve.model.Key;
import io.varve.model.MirroredRange;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a mirror: which range of the source it copies, and into which prefix.
 *
 * @param name the name of the mirror, unique in this store
 * @param source the address of the other store, for display; null if the settings have none
 * @param prefix the prefix of the keys in the other store
 * @param into the prefix of the keys in this store, in place of {@code prefix}
 * @param overwrite whether keys that exist when the mirror begins may be deleted
 */
public record MirrorSettings(
    String name, @Nullable String source, Key prefix, Key into, boolean overwrite) {
  MirroredRange range() {
    return new MirroredRange(name, into, prefix);
  }
}
