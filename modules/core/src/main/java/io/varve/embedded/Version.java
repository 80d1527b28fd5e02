package io.varve.embedded;

import io.varve.model.Value;
import io.varve.model.history.HistoryEntry;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One version in the history of a key. This record is immutable and thread-safe.
 *
 * @param revision the revision of the commit that wrote the version
 * @param time the time of the commit that wrote the version
 * @param value the value, or null if the commit deleted the key
 */
public record Version(long revision, Instant time, @Nullable Bytes value) {
  static Version from(HistoryEntry stored) {
    Value value = stored.value();
    return new Version(
        stored.revision().value(), stored.time(), value == null ? null : Bytes.from(value));
  }
}
