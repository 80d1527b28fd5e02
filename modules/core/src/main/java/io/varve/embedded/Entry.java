package io.varve.embedded;

import io.varve.model.Value;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value. Immutable and thread-safe.
 *
 * @param key the key
 * @param value the value
 * @param revision the revision of the commit that wrote the value; 0 for a write of the transaction
 *     that reads it
 * @param expiresAt when the key expires, or null if it does not expire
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
