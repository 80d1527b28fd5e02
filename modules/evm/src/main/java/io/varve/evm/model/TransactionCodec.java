package io.varve.evm.model;

import io.varve.evm.crypto.Secp256k1.Signature;
import io.varve.evm.model.Transaction.Access;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes transactions of all types. */
final class TransactionCodec {
  /** The field {@code v} of a legacy transaction is this constant plus the parity. */
  private static final BigInteger UNPROTECTED_V = BigInteger.valueOf(27);

  /** With EIP-155, the field {@code v} is this constant plus the parity plus twice the chain id. */
  private static final BigInteger PROTECTED_V = BigInteger.valueOf(35);

  private TransactionCodec() {}

  /** Returns the bytes that the sender signs. */
  static byte[] message(Transaction transaction) {
    List<byte[]> fields = fields(transaction);
    if (transaction.type() == Transaction.Type.LEGACY && transaction.chainId() != 0) {
      Collections.addAll(fields, Rlp.number(transaction.chainId()), Rlp.number(0), Rlp.number(0));
    }
    return transaction.type().envelop(Rlp.list(fields));
  }

  static byte[] encode(Transaction transaction, Signature signature) {
    List<byte[]> fields = fields(transaction);
    fields.add(Rlp.number(v(transaction, signature)));
    fields.add(Rlp.number(signature.r()));
    fields.add(Rlp.number(signature.s()));
    return transaction.type().envelop(Rlp.list(fields));
  }

  static BigInteger v(Transaction transaction, Signature signature) {
    BigInteger parity = BigInteger.valueOf(signature.yParity());
    if (transaction.type() != Transaction.Type.LEGACY) {
      return parity;
    }
    BigInteger chainId = Word.of(transaction.chainId()).toBigInteger();
    return parity.add(
        chainId.signum() == 0 ? UNPROTECTED_V : PROTECTED_V.add(chainId.shiftLeft(1)));
  }

  private static List<byte[]> fields(Transaction transaction) {
    Transaction.Type type = transaction.type();
    List<byte[]> fields = new ArrayList<>(fieldCount(type));
    if (type != Transaction.Type.LEGACY) {
      fields.add(Rlp.number(transaction.chainId()));
    }
    fields.add(Rlp.number(transaction.nonce()));
    if (type.hasDynamicFee()) {
      fields.add(Rlp.number(transaction.maxPriorityFeePerGas()));
    }
    fields.add(Rlp.number(transaction.maxFeePerGas()));
    fields.add(Rlp.number(transaction.gasLimit()));
    fields.add(Rlp.bytes(transaction.to() == null ? new byte[0] : transaction.to().toBytes()));
    fields.add(Rlp.number(transaction.value()));
    fields.add(Rlp.bytes(transaction.data().array()));
    if (type != Transaction.Type.LEGACY) {
      fields.add(Rlp.list(transaction.accessList(), TransactionCodec::encodeAccess));
    }
    if (type == Transaction.Type.BLOB) {
      fields.add(Rlp.number(transaction.maxFeePerBlobGas()));
      fields.add(Rlp.list(transaction.blobHashes(), Rlp::word));
    }
    if (type == Transaction.Type.SET_CODE) {
      fields.add(Rlp.list(transaction.authorizations(), Authorization::encoded));
    }
    return fields;
  }

  private static int fieldCount(Transaction.Type type) {
    return switch (type) {
      case LEGACY -> 9;
      case ACCESS_LIST -> 11;
      case DYNAMIC_FEE -> 12;
      case BLOB -> 14;
      case SET_CODE -> 13;
    };
  }

  /** Decodes a transaction, and recovers its sender unless {@code knownSender} is given. */
  static SignedTransaction decode(byte[] encoded, @Nullable Address knownSender) {
    Transaction.Type type = typeOf(encoded);
    Rlp list = Rlp.decode(encoded, type == Transaction.Type.LEGACY ? 0 : 1);
    if (type == Transaction.Type.BLOB && list.items().stream().limit(1).anyMatch(Rlp::isList)) {
      throw new IllegalArgumentException(
          "This chain keeps no blobs. Send the transaction with the hashes of its blobs alone.");
    }
    List<Rlp> all = list.items(fieldCount(type));
    Iterator<Rlp> fields = all.iterator();
    long chainId =
        type == Transaction.Type.LEGACY
            ? chainIdOf(all.get(all.size() - 3).asNumber())
            : fields.next().asLong();
    Transaction transaction = transaction(type, chainId, fields);
    Signature signature =
        type == Transaction.Type.LEGACY ? legacySignature(fields) : signature(fields);
    Address sender =
        knownSender != null ? knownSender : Address.ofSigner(message(transaction), signature);
    if (sender == null) {
      throw invalidSignature();
    }
    return new SignedTransaction(
        transaction, signature, sender, Word.keccak(encoded), Data.wrap(encoded));
  }

  private static Transaction.Type typeOf(byte[] encoded) {
    if (encoded.length == 0 || encoded[0] < 0) {
      return Transaction.Type.LEGACY;
    }
    for (Transaction.Type type : Transaction.Type.values()) {
      if (type != Transaction.Type.LEGACY && type.id() == encoded[0]) {
        return type;
      }
    }
    throw new IllegalArgumentException("The transaction type " + encoded[0] + " is not supported.");
  }

  private static Transaction transaction(
      Transaction.Type type, long chainId, Iterator<Rlp> fields) {
    long nonce = fields.next().asLong();
    BigInteger priorityFee = fields.next().asNumber();
    BigInteger maxFee = type.hasDynamicFee() ? fields.next().asNumber() : priorityFee;
    long gasLimit = fields.next().asLong();
    byte[] to = fields.next().asBytes();
    return new Transaction(
        type,
        chainId,
        nonce,
        priorityFee,
        maxFee,
        gasLimit,
        to.length == 0 ? null : Address.of(to),
        fields.next().asNumber(),
        fields.next().asData(),
        type == Transaction.Type.LEGACY
            ? List.of()
            : fields.next().asList(TransactionCodec::decodeAccess),
        type == Transaction.Type.BLOB ? fields.next().asNumber() : BigInteger.ZERO,
        type == Transaction.Type.BLOB ? fields.next().asList(Rlp::asWord) : List.of(),
        type == Transaction.Type.SET_CODE
            ? fields.next().asList(Authorization::decode)
            : List.of());
  }

  private static long chainIdOf(BigInteger v) {
    if (v.subtract(UNPROTECTED_V).shiftRight(1).signum() == 0) {
      return 0;
    }
    BigInteger chainId = v.subtract(PROTECTED_V).shiftRight(1);
    if (chainId.signum() <= 0 || chainId.bitLength() > Long.SIZE) {
      throw invalidSignature();
    }
    return chainId.longValue();
  }

  private static Signature legacySignature(Iterator<Rlp> fields) {
    int parity = fields.next().asNumber().testBit(0) ? 0 : 1;
    return new Signature(parity, fields.next().asNumber(), fields.next().asNumber());
  }

  /** Reads the next three fields: parity, r and s. */
  static Signature signature(Iterator<Rlp> fields) {
    Rlp parity = fields.next();
    parity.requireNumber(1);
    return new Signature((int) parity.asLong(), fields.next().asNumber(), fields.next().asNumber());
  }

  private static byte[] encodeAccess(Access access) {
    return Rlp.list(Rlp.address(access.address()), Rlp.list(access.slots(), Rlp::word));
  }

  private static Access decodeAccess(Rlp item) {
    List<Rlp> fields = item.items(2);
    return new Access(fields.get(0).asAddress(), fields.get(1).asList(Rlp::asWord));
  }

  private static IllegalArgumentException invalidSignature() {
    return new IllegalArgumentException("The transaction has an invalid signature.");
  }
}
