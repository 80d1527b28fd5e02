package io.varve.etcd.node;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Derives the numbers by which etcd's clients know a cluster and its members. */
final class Ids {
  private Ids() {}

  /** Returns the same positive number for the same name. */
  static long of(String name) {
    UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    return (hash.getMostSignificantBits() >>> 1) | 1;
  }
}
