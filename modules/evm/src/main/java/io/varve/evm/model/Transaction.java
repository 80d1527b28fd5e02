package io.varve.evm.model;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.crypto.Secp256k1.Signature;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction without its signature. Amounts are in wei. Fields that its type lacks are zero or
 * empty; in a type with one gas price, both fees are that price.
 *
 * @param chainId 0 in a legacy transaction that is valid on all chains (before EIP-155)
 * @param nonce unsigned
 * @param gasLimit unsigned
 * @param to the recipient, or null to create a contract
 */
public record Transaction(
    Type type,
    long chainId,
    long nonce,
    BigInteger maxPriorityFeePerGas,
    BigInteger maxFeePerGas,
    long gasLimit,
    @Nullable Address to,
    BigInteger value,
    Data data,
    List<Access> accessList,
    BigInteger maxFeePerBlobGas,
    List<Word> blobHashes,
    List<Authorization> authorizations) {
  private static final long GAS_PER_BLOB = 1 << 17;

  /** The types of EIP-2718: the legacy type, and the types of EIP-2930, 1559, 4844 and 7702. */
  public enum Type {
    LEGACY(0),
    ACCESS_LIST(1),
    DYNAMIC_FEE(2),
    BLOB(3),
    SET_CODE(4);

    private final int id;

    Type(int id) {
      this.id = id;
    }

    /** The number of the type in encodings. */
    public int id() {
      return id;
    }

    /** Whether this type has the two fees of EIP-1559 instead of a gas price. */
    public boolean hasDynamicFee() {
      return id >= DYNAMIC_FEE.id;
    }

    /** Puts the RLP of a transaction or a receipt into the envelope of this type. */
    public byte[] envelop(byte[] rlp) {
      return this == LEGACY
          ? rlp
          : ByteBuffer.allocate(1 + rlp.length).put((byte) id).put(rlp).array();
    }
  }

  /**
   * An account and some of its slots, which are warm from the start of the transaction (EIP-2930).
   */
  public record Access(Address address, List<Word> slots) {}

  /** Returns the price of a unit of gas in a block with this base fee. */
  public BigInteger gasPrice(BigInteger baseFee) {
    return maxFeePerGas.min(baseFee.add(maxPriorityFeePerGas));
  }

  /** Returns the gas of the transaction's blobs (EIP-4844). */
  public long blobGas() {
    return blobHashes.size() * GAS_PER_BLOB;
  }

  /** Returns the balance that the sender needs: the value, and all gas at the highest fees. */
  public BigInteger maxCost() {
    return value
        .add(maxFeePerGas.multiply(Word.of(gasLimit).toBigInteger()))
        .add(maxFeePerBlobGas.multiply(BigInteger.valueOf(blobGas())));
  }

  public Transaction withGasLimit(long changed) {
    return new Transaction(
        type,
        chainId,
        nonce,
        maxPriorityFeePerGas,
        maxFeePerGas,
        changed,
        to,
        value,
        data,
        accessList,
        maxFeePerBlobGas,
        blobHashes,
        authorizations);
  }

  /** Signs with a private key that is not secret, such as the key of a dev account. */
  public SignedTransaction sign(BigInteger key) {
    Signature signature = Secp256k1.sign(Keccak.hash(TransactionCodec.message(this)), key);
    byte[] encoded = TransactionCodec.encode(this, signature);
    return new SignedTransaction(
        this,
        signature,
        Address.ofPublicKey(Secp256k1.publicKey(key)),
        Word.keccak(encoded),
        Data.wrap(encoded));
  }

  /**
   * Returns this transaction as if {@code sender} had sent it, without using the sender's key. The
   * signature has the sender's address as r and 0 as s. The hash therefore differs for each sender,
   * and the encoded transaction is refused if a client sends it.
   */
  public SignedTransaction impersonate(Address sender) {
    Signature signature = new Signature(0, sender.toWord().toBigInteger(), BigInteger.ZERO);
    byte[] encoded = TransactionCodec.encode(this, signature);
    return new SignedTransaction(this, signature, sender, Word.keccak(encoded), Data.wrap(encoded));
  }

  /** Returns the bytes whose hash the sender signs. */
  public Data unsignedEncoding() {
    return Data.wrap(TransactionCodec.message(this));
  }

  /** Returns a call without value and fees, for a simulation on any chain. Its gas limit is 0. */
  public static Transaction freeCall(Address to, Data data) {
    return new Transaction(
        Type.LEGACY,
        0,
        0,
        BigInteger.ZERO,
        BigInteger.ZERO,
        0,
        to,
        BigInteger.ZERO,
        data,
        List.of(),
        BigInteger.ZERO,
        List.of(),
        List.of());
  }
}
