package io.varve.cli.formats;

import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of an input in one format. A source throws if the input has unknown fields,
 * lacks required fields, or is incomplete.
 */
public interface EntrySource {
  /** Returns the next entry, or null at the end of a complete input. */
  VarveOperation.@Nullable Put next() throws IOException;

  /** Reads the entries lazily. */
  default Stream<VarveOperation.Put> stream() {
    return Stream.generate(this::tryNext).takeWhile(Optional::isPresent).map(Optional::orElseThrow);
  }

  private Optional<VarveOperation.Put> tryNext() {
    try {
      return Optional.ofNullable(next());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the put operation for an exported entry. The content type and the expiry are null if
   * the entry does not have them.
   */
  static VarveOperation.Put put(
      byte[] key, byte[] value, @Nullable String contentType, @Nullable String expiresAt) {
    VarveValue typed =
        contentType == null ? VarveValue.of(value) : VarveValue.of(value).as(contentType);
    return new VarveOperation.Put(
        VarveKey.of(key), typed.expiringAt(expiresAt == null ? null : Instant.parse(expiresAt)));
  }
}
