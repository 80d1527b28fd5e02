package io.varve.evm.model;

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
}
