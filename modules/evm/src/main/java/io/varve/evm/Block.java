package io.varve.evm;

import io.varve.evm.block.Receipt;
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
 * @param revision the revision of the block's commit; 0 if the block is not stored
 * @param baseRevision the revision of the state on which the block's transactions started
 * @param sizeBytes the length of the block in Ethereum's encoding
 * @param transactions the hashes of the block's transactions, in order
 * @param hasSystemCalls whether the block began with the system calls of its fork, which older
 *     blocks did not
 */
public record Block(
    BlockHeader header,
    Word hash,
    long revision,
    long baseRevision,
    int sizeBytes,
    List<Word> transactions,
    boolean hasSystemCalls) {

  /** Returns a block that is pending or simulated. */
  public static Block unstored(BlockHeader header, List<Receipt> receipts) {
    byte[] encoded = header.encoded();
    List<Word> hashes = receipts.stream().map(receipt -> receipt.transaction().hash()).toList();
    return new Block(
        header, Word.keccak(encoded), 0, 0, rlp(encoded, receipts).length, hashes, true);
  }

  public long number() {
    return header.number();
  }

  /** Returns Ethereum's encoding of a block, given the encoding of its header. */
  public static byte[] rlp(byte[] header, List<Receipt> receipts) {
    return Rlp.list(header, Rlp.list(receipts, Block::asInBody), Rlp.list(), Rlp.list());
  }

  /** Returns the row of a block. The row omits the revision, which is assigned at the commit. */
  static byte[] encode(Fork fork, byte[] header, long baseRevision, List<Receipt> receipts) {
    return Rlp.list(
        fork.encoded(),
        header,
        Rlp.number(baseRevision),
        Rlp.number(rlp(header, receipts).length),
        Rlp.list(receipts, receipt -> Rlp.word(receipt.transaction().hash())),
        Rlp.number(1));
  }

  private static byte[] asInBody(Receipt receipt) {
    SignedTransaction signed = receipt.transaction();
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
        fields.get(4).asList(Rlp::asWord),
        fields.size() > 5 && fields.get(5).asLong() == 1);
  }
}
