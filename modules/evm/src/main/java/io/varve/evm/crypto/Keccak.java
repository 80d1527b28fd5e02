package io.varve.evm.crypto;

import org.bouncycastle.crypto.digests.KeccakDigest;

/** Keccak-256, which differs from SHA3-256 in its padding. An instance is not thread-safe. */
public final class Keccak {
  private final KeccakDigest digest = new KeccakDigest(256);

  /** Returns the hash of {@code bytes}, 32 bytes. */
  public static byte[] hash(byte[] bytes) {
    return new Keccak().hashOf(bytes, 0, bytes.length);
  }

  /** Returns the hash of a part of {@code bytes}, 32 bytes. The instance can then be used again. */
  public byte[] hashOf(byte[] bytes, int offset, int length) {
    digest.update(bytes, offset, length);
    byte[] hash = new byte[32];
    digest.doFinal(hash, 0);
    return hash;
  }
}
