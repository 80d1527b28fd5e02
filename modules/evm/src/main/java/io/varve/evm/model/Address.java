package io.varve.evm.model;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.crypto.Secp256k1.Signature;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The 160 bits that name an account. Addresses are comparable, so that a {@code HashMap} stays fast
 * when a contract chooses addresses that collide.
 */
public record Address(int high, long middle, long low) implements Comparable<Address> {
  public static final int BYTES = 20;
  public static final Address ZERO = of(0);

  /** Returns a low address, such as that of a precompile. */
  public static Address of(long number) {
    return new Address(0, 0, number);
  }

  /** Returns the lowest 160 bits of {@code word}. */
  public static Address of(Word word) {
    return new Address((int) word.u2(), word.u1(), word.u0());
  }

  /** Reads exactly 20 bytes. Throws {@link IllegalArgumentException}. */
  public static Address of(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException("An address has 20 bytes, not " + bytes.length + ".");
    }
    return of(Word.of(bytes));
  }

  /**
   * Parses 40 hexadecimal digits after an optional {@code 0x}. Throws {@link
   * IllegalArgumentException}.
   */
  public static Address parse(String hex) {
    return of(Data.parse(hex).array());
  }

  /** Returns the address of a public key of 64 bytes. */
  public static Address ofPublicKey(byte[] key) {
    return of(Word.keccak(key));
  }

  /** Returns the address of the contract that {@code sender} creates with this nonce. */
  public static Address ofCreate(Address sender, long nonce) {
    return of(Word.keccak(Rlp.list(Rlp.address(sender), Rlp.number(nonce))));
  }

  /** Returns the signer of {@code message}, or null if the signature is invalid by EIP-2. */
  static @Nullable Address ofSigner(byte[] message, Signature signature) {
    byte[] key = signature.isLow() ? Secp256k1.recover(Keccak.hash(message), signature) : null;
    return key == null ? null : ofPublicKey(key);
  }

  public byte[] toBytes() {
    return ByteBuffer.allocate(BYTES).putInt(high).putLong(middle).putLong(low).array();
  }

  public Word toWord() {
    return new Word(0, Integer.toUnsignedLong(high), middle, low);
  }

  @Override
  public int compareTo(Address other) {
    return toWord().compareTo(other.toWord());
  }

  @Override
  public String toString() {
    return Data.wrap(toBytes()).toString();
  }
}
