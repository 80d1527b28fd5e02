package io.varve.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * The id of an idempotency record: the first 128 bits of a SHA-256 hash over its scope and name.
 * The size does not depend on the name, and clients cannot produce collisions.
 *
 * @param high the first 8 bytes
 * @param low the next 8 bytes
 */
public record IdempotencyId(long high, long low) {
  public static final int BYTES = 2 * Long.BYTES;

  public static IdempotencyId of(String scope, String name) {
    byte[] first = scope.getBytes(StandardCharsets.UTF_8);
    MessageDigest digest = Sha256.newDigest();
    // With its length, so that different pairs never hash the same bytes.
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(first.length).array());
    digest.update(first);
    return read(ByteBuffer.wrap(digest.digest(name.getBytes(StandardCharsets.UTF_8))));
  }

  public static IdempotencyId read(ByteBuffer source) {
    return new IdempotencyId(source.getLong(), source.getLong());
  }

  public void write(ByteBuffer target) {
    target.putLong(high).putLong(low);
  }
}
