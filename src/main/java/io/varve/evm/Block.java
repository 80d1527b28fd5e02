package io.varve.evm;

import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.model.Entry;
import java.util.List;

/**
 * A block of a chain.
 *
 * @param revision the revision of its commit
 * @param baseRevision the revision whose state its transactions began with
 * @param sizeBytes the length of its encoding in Ethereum
 * @param transactions their hashes, in order
 */
public record Block(
    BlockHeader header,
    Word hash,
    long revision,
    long baseRevision,
    int sizeBytes,
    List<Word> transactions) {
  public long number() {
    return header.number();
  }

  /** Returns the row of a block. It lacks the revision, which the commit gives it. */
  static byte[] encode(
      Fork fork, byte[] header, long baseRevision, List<SignedTransaction> transactions) {
    byte[] body = Rlp.list(transactions, Block::asInBody);
    int sizeBytes = Rlp.list(header, body, Rlp.list(), Rlp.list()).length;
    return Rlp.list(
        fork.encoded(),
        header,
        Rlp.number(baseRevision),
        Rlp.number(sizeBytes),
        Rlp.list(transactions, signed -> Rlp.word(signed.hash())));
  }

  private static byte[] asInBody(SignedTransaction signed) {
    byte[] encoded = signed.encoded().array();
    return signed.transaction().type() == Transaction.Type.LEGACY ? encoded : Rlp.bytes(encoded);
  }

  static Block decode(Entry row) {
    List<Rlp> fields = Rlp.decode(row.value().array()).items();
    Rlp header = fields.get(1);
    return new Block(
        BlockHeader.decode(Fork.decode(fields.get(0)), header),
        Word.keccak(header.encoded()),
        row.revision().value(),
        fields.get(2).asLong(),
        (int) fields.get(3).asLong(),
        fields.get(4).asList(Rlp::asWord));
  }
}
