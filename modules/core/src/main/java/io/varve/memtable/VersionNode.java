package io.varve.memtable;

import io.varve.model.Value;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key in a memtable, linked to the next older version in that memtable. A node
 * does not change once it is published, so that a reader that has found the newest node can walk
 * down without a lock.
 *
 * @param value the value, or null for a tombstone
 * @param older the next older version here, or null
 */
public record VersionNode(long revision, @Nullable Value value, @Nullable VersionNode older) {
  /** The newest version at or below {@code snapshot}, or null. */
  public static @Nullable VersionNode at(@Nullable VersionNode newest, long snapshot) {
    VersionNode node = newest;
    while (node != null && node.revision > snapshot) {
      node = node.older;
    }
    return node;
  }
}
