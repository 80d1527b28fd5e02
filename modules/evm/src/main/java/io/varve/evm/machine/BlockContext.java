package io.varve.evm.machine;

import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Word;
import io.varve.evm.precompile.Precompile;
import io.varve.evm.precompile.Precompiles;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * The block in which a transaction runs.
 *
 * @param timestamp seconds since 1970, unsigned
 * @param baseFee wei for each unit of gas
 * @param blockHashes returns the hash of a block; called only for the 256 blocks before this block
 * @param blobBaseFee wei for each unit of blob gas
 * @param precompiles the precompiled contracts, by address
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
    LongFunction<Word> blockHashes,
    BigInteger blobBaseFee,
    Map<Address, Precompile> precompiles) {
  /** The blob gas that one blob uses (EIP-4844). */
  public static final long GAS_PER_BLOB = 1 << 17;

  /** The maximum gas of a transaction since Osaka (EIP-7825). */
  public static final long TRANSACTION_GAS_CAP = 1 << 24;

  /** Creates a block with the price of blob gas and the precompiles that its fork prescribes. */
  public BlockContext(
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
    this(
        fork,
        chainId,
        number,
        timestamp,
        coinbase,
        gasLimit,
        baseFee,
        prevRandao,
        excessBlobGas,
        blockHashes,
        blobBaseFeeOf(fork, excessBlobGas),
        Precompiles.of(fork));
  }

  /** Computes the price by the Taylor series of EIP-4844. */
  private static BigInteger blobBaseFeeOf(Fork fork, long excessBlobGas) {
    BigInteger fraction = BigInteger.valueOf(fork.blobBaseFeeUpdateFraction());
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
    return fork.maxBlobs() * GAS_PER_BLOB;
  }

  /** Returns the highest gas limit that a transaction may have (EIP-7825). */
  public long maxTransactionGas() {
    return fork.isAtLeast(Fork.OSAKA) ? Math.min(gasLimit, TRANSACTION_GAS_CAP) : gasLimit;
  }

  /** Returns the accounts that are warm in every transaction: the precompiles and the coinbase. */
  public Set<Address> warmAddresses() {
    Set<Address> warm = new HashSet<>(precompiles.keySet());
    warm.add(coinbase);
    return warm;
  }
}
