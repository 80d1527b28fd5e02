package io.varve.evm.crypto;

import static io.varve.evm.crypto.MalformedInputException.require;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.util.BigIntegers;

/** Verifies that the polynomial of a blob has the value y at z (EIP-4844). Thread-safe. */
public final class Kzg {
  private static final byte HASH_VERSION = 1;
  private static final int FIELD_ELEMENTS_PER_BLOB = 4096;

  /**
   * The generator of G2 times -s, where s is the secret of Ethereum's KZG ceremony. This is {@code
   * g2_monomial[1]} of the trusted setup with its sign bit cleared: in the setup, the value begins
   * with b5.
   */
  private static final byte[] MINUS_SECRET_IN_G2 =
      HexFormat.of()
          .parseHex(
              "95bfd7dd8cdeb128843bc287230af38926187075cbfbefa81009a2ce615ac53d"
                  + "2914e5870cb452d2afaaab24f3499f72185cbfee53492714734429b7b38608e2"
                  + "3926c911cceceac9a36851477ba4c60b087041de621000edc98edada20c1def2");

  private Kzg() {}

  /**
   * Verifies a proof, and returns the number of elements of a blob and their modulus, 32 bytes
   * each.
   *
   * @param input versioned hash, z and y of 32 bytes each, then commitment and proof of 48 bytes
   *     each
   * @throws MalformedInputException if the input is invalid, or the proof is wrong
   * @throws MissingLibraryException unless {@link Bls12381#isAvailable}
   */
  public static byte[] verifyEvaluation(byte[] input) throws MalformedInputException {
    require(input.length == 192, "The input does not have 192 bytes.");
    byte[] hash = Digests.sha256(Arrays.copyOfRange(input, 96, 144));
    hash[0] = HASH_VERSION;
    require(Arrays.equals(hash, 0, 32, input, 0, 32), "The hash does not match the commitment.");
    BigInteger z = new BigInteger(1, input, 32, 32);
    BigInteger y = new BigInteger(1, input, 64, 32);
    require(z.max(y).compareTo(BlsGroup.ORDER) < 0, "A number is not in the field.");
    require(proves(ByteBuffer.wrap(input, 96, 96), z, y), "The proof is wrong.");
    return ByteBuffer.allocate(64)
        .putInt(28, FIELD_ELEMENTS_PER_BLOB)
        .put(32, BigIntegers.asUnsignedByteArray(32, BlsGroup.ORDER))
        .array();
  }

  /**
   * Checks commitment - y = proof * (s - z) as e(commitment - y + z * proof, 1) * e(proof, -s) = 1.
   */
  private static boolean proves(ByteBuffer commitmentAndProof, BigInteger z, BigInteger y)
      throws MalformedInputException {
    BlsGroup g1 = Bls12381.g1();
    BlsGroup g2 = Bls12381.g2();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment sum = g1.readCompressedMember(arena, commitmentAndProof);
      MemorySegment proof = g1.readCompressedMember(arena, commitmentAndProof);
      g1.addProduct(sum, g1.generator(), y.negate());
      g1.addProduct(sum, proof, z);
      Bls12381.Product product = Bls12381.newProduct(arena);
      product.include(sum, g2.generator());
      product.include(proof, g2.readCompressedMember(arena, ByteBuffer.wrap(MINUS_SECRET_IN_G2)));
      return product.isOne();
    }
  }
}
