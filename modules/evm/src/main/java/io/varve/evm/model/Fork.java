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

  /** Returns the RLP of its name. */
  public byte[] encoded() {
    return Rlp.bytes(name().getBytes(US_ASCII));
  }

  /** Reads what {@link #encoded} wrote. Throws {@link IllegalArgumentException}. */
  public static Fork decode(Rlp item) {
    return valueOf(new String(item.asBytes(), US_ASCII));
  }
}
