package io.varve.evm.machine;

import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Word;
import io.varve.evm.precompile.Precompiles;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * The block in which a transaction runs.
 *
 * @param timestamp seconds since 1970, unsigned
 * @param baseFee wei for each unit of gas
 * @param blockHashes returns the hash of a block; asked only for the 256 blocks before this one
 */
public record BlockContext(
    Fork fork,
    long chainId,
    long number,
    long timestamp,
    Address coinbase,
    long gasLimit,
    BigInteger baseFee,
    Word prevRandao,
    long excessBlobGas,
    LongFunction<Word> blockHashes) {
  /** The blob gas that one blob uses (EIP-4844). */
  public static final long GAS_PER_BLOB = 1 << 17;

  private static final long TRANSACTION_GAS_CAP = 1 << 24;

  /** Returns the price of a unit of blob gas in wei, by the Taylor series of EIP-4844. */
  public BigInteger blobBaseFee() {
    BigInteger fraction = BigInteger.valueOf(fork.isAtLeast(Fork.PRAGUE) ? 5_007_716 : 3_338_477);
    BigInteger excess = BigInteger.valueOf(excessBlobGas);
    BigInteger sum = BigInteger.ZERO;
    BigInteger term = fraction;
    for (long i = 1; term.signum() > 0; i++) {
      sum = sum.add(term);
      term = term.multiply(excess).divide(fraction.multiply(BigInteger.valueOf(i)));
    }
    return sum.divide(fraction);
  }

  /** Returns the blob gas that the block may use (EIP-4844, EIP-7691). */
  public long maxBlobGas() {
    return switch (fork) {
      case SHANGHAI -> 0;
      case CANCUN -> 6 * GAS_PER_BLOB;
      case PRAGUE, OSAKA -> 9 * GAS_PER_BLOB;
    };
  }

  /** Returns the highest gas limit that a transaction may have (EIP-7825). */
  public long maxTransactionGas() {
    return fork.isAtLeast(Fork.OSAKA) ? Math.min(gasLimit, TRANSACTION_GAS_CAP) : gasLimit;
  }

  /** Returns the accounts that are warm in every transaction: the precompiles and the coinbase. */
  public Set<Address> warmAddresses() {
    Set<Address> warm = new HashSet<>(Precompiles.of(fork).keySet());
    warm.add(coinbase);
    return warm;
  }
}
