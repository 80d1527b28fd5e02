package io.varve.evm.precompile;

import static java.util.stream.Collectors.toMap;

import io.varve.evm.crypto.Bls12381;
import io.varve.evm.crypto.Bn254;
import io.varve.evm.crypto.Digests;
import io.varve.evm.crypto.Kzg;
import io.varve.evm.crypto.P256;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Word;
import io.varve.evm.precompile.LengthPricedPrecompile.Operation;
import io.varve.evm.precompile.LengthPricedPrecompile.Price;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The precompiled contracts of each fork. The code for a curve is loaded when a contract first uses
 * the curve. Thread-safe.
 */
public final class Precompiles {
  /**
   * How many bytes of input are copied for a precompile with a fixed price, which does not cover
   * copying a long input. No such precompile accepts more than 512 bytes, and one extra byte
   * reveals that the input is too long.
   */
  private static final int FIXED_PRICE_BYTES = 513;

  private static final Map<Fork, Map<Address, Precompile>> BY_FORK =
      Stream.of(Fork.values())
          .collect(toMap(fork -> fork, fork -> Map.copyOf(new Precompiles(fork).contracts)));

  private final Map<Address, Precompile> contracts = new HashMap<>();

  private Precompiles(Fork fork) {
    add(0x01, 3_000, (input, _) -> recoverAddress(Arrays.copyOf(input, 128)));
    add(0x02, bytes -> 60 + 12 * words(bytes), (input, _) -> Digests.sha256(input));
    add(
        0x03,
        bytes -> 600 + 120 * words(bytes),
        (input, _) -> Word.of(Digests.ripemd160(input)).toBytes());
    add(0x04, bytes -> 15 + 3 * words(bytes), (input, _) -> input);
    contracts.put(Address.of(0x05), new ModExp(fork));
    add(0x06, 150, (input, _) -> Bn254.add(input));
    add(0x07, 6_000, (input, _) -> Bn254.multiply(input));
    add(
        0x08,
        bytes -> 45_000 + 34_000 * (bytes / Bn254.PAIR_BYTES),
        (input, deadline) -> word(Bn254.pairsToOne(input, deadline)));
    contracts.put(Address.of(0x09), new Blake2Compression());
    if (fork.isAtLeast(Fork.CANCUN)) {
      add(0x0a, 50_000, (input, _) -> Kzg.verifyEvaluation(input));
    }
    if (fork.isAtLeast(Fork.PRAGUE)) {
      addBls12381();
    }
    if (fork.isAtLeast(Fork.OSAKA)) {
      add(0x100, 6_900, (input, _) -> P256.verify(input) ? word(true) : new byte[0]);
    }
  }

  /** Returns the contracts of {@code fork} in an immutable map. */
  public static Map<Address, Precompile> of(Fork fork) {
    return Objects.requireNonNull(BY_FORK.get(fork));
  }

  private void addBls12381() {
    add(0x0b, 375, (input, _) -> Bls12381.g1().add(input));
    add(0x0c, BlsMsmGas::g1, (input, deadline) -> Bls12381.g1().sumOfProducts(input, deadline));
    add(0x0d, 600, (input, _) -> Bls12381.g2().add(input));
    add(0x0e, BlsMsmGas::g2, (input, deadline) -> Bls12381.g2().sumOfProducts(input, deadline));
    add(
        0x0f,
        bytes -> 37_700 + 32_600 * (bytes / Bls12381.PAIR_BYTES),
        (input, deadline) -> word(Bls12381.pairsToOne(input, deadline)));
    add(0x10, 5_500, (input, _) -> Bls12381.g1().map(input));
    add(0x11, 23_800, (input, _) -> Bls12381.g2().map(input));
  }

  private void add(int address, Price price, Operation operation) {
    contracts.put(
        Address.of(address), new LengthPricedPrecompile(price, Integer.MAX_VALUE, operation));
  }

  private void add(int address, long gas, Operation operation) {
    contracts.put(
        Address.of(address), new LengthPricedPrecompile(_ -> gas, FIXED_PRICE_BYTES, operation));
  }

  /**
   * Recovers a signer from hash, v, r and s. For an invalid signature, the call succeeds with empty
   * output.
   */
  private static byte[] recoverAddress(byte[] input) {
    BigInteger v = new BigInteger(1, input, 32, 32);
    if (v.bitLength() > Byte.SIZE) {
      return new byte[0];
    }
    Secp256k1.Signature signature =
        new Secp256k1.Signature(
            v.intValue() - 27, new BigInteger(1, input, 64, 32), new BigInteger(1, input, 96, 32));
    byte[] key = Secp256k1.recover(Arrays.copyOf(input, 32), signature);
    return key == null ? new byte[0] : Address.ofPublicKey(key).toWord().toBytes();
  }

  private static long words(long bytes) {
    return Math.ceilDiv(bytes, 32);
  }

  private static byte[] word(boolean value) {
    return Word.of(value ? 1 : 0).toBytes();
  }
}
