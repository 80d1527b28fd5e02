package io.varve.embedded;

import io.varve.model.Value;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value. This record is immutable and thread-safe.
 *
 * @param key the key
 * @param value the value
 * @param revision the revision of the commit that wrote the value, or 0 if the current transaction
 *     wrote the value and has not committed yet
 * @param expiresAt the time at which the key expires, or null if the key does not expire
 */
public record Entry(Bytes key, Bytes value, long revision, @Nullable Instant expiresAt) {
  static Entry from(io.varve.model.Entry stored) {
    long expiresAtMs = stored.value().expiresAtMs();
    return new Entry(
        Bytes.from(stored.key()),
        Bytes.from(stored.value()),
        stored.revision().value(),
        expiresAtMs == Value.NEVER ? null : Instant.ofEpochMilli(expiresAtMs));
  }
}
