package io.varve.etcd.node;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Derives the numeric ids by which etcd's clients identify a cluster and its members. */
final class Ids {
  private Ids() {}

  /** Returns a positive id that depends only on {@code name}. */
  static long of(String name) {
    UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    return (hash.getMostSignificantBits() >>> 1) | 1;
  }
}
