package io.varve.evm.model;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** The versions of Ethereum's rules that the machine knows, oldest first. */
public enum Fork {
  SHANGHAI,
  CANCUN,
  PRAGUE,
  OSAKA;

  /** Whether this fork is {@code other} or a later one. */
  public boolean isAtLeast(Fork other) {
    return compareTo(other) >= 0;
  }

  /** Returns the maximum number of blobs in a block (EIP-4844, EIP-7691). */
  public int maxBlobs() {
    return switch (this) {
      case SHANGHAI -> 0;
      case CANCUN -> 6;
      case PRAGUE, OSAKA -> 9;
    };
  }

  /** Returns the number of blobs per block at which the price of blob gas stays the same. */
  public int targetBlobs() {
    return switch (this) {
      case SHANGHAI -> 0;
      case CANCUN -> 3;
      case PRAGUE, OSAKA -> 6;
    };
  }

  /** Returns the amount of excess blob gas that multiplies the price of blob gas by e. */
  public long blobBaseFeeUpdateFraction() {
    return isAtLeast(PRAGUE) ? 5_007_716 : 3_338_477;
  }

  /** Returns the RLP of the fork's name. */
  public byte[] encoded() {
    return Rlp.bytes(name().getBytes(US_ASCII));
  }

  /** Reads what {@link #encoded} wrote. Throws {@link IllegalArgumentException}. */
  public static Fork decode(Rlp item) {
    return valueOf(new String(item.asBytes(), US_ASCII));
  }
}
