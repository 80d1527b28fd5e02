package io.varve.evm.model;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The header of a block. The fields that serve Ethereum's consensus are zero or empty, and appear
 * only in the encoding.
 *
 * @param timestamp seconds since 1970
 * @param baseFee wei for a unit of gas
 * @param stateRoot zero on a chain without state roots
 */
public record BlockHeader(
    Fork fork,
    long number,
    Word parentHash,
    long timestamp,
    Address coinbase,
    long gasLimit,
    long gasUsed,
    BigInteger baseFee,
    Word prevRandao,
    long blobGasUsed,
    long excessBlobGas,
    Word stateRoot,
    Word transactionsRoot,
    Word receiptsRoot,
    Data logsBloom) {
  /** The root of a trie without entries. */
  public static final Word EMPTY_ROOT = Word.keccak(Rlp.bytes(new byte[0]));

  /** The hash of an empty list of ommers. */
  public static final Word NO_OMMERS = Word.keccak(Rlp.list());

  /** The hash of an empty list of requests (EIP-7685): SHA-256 of no bytes. */
  public static final Word NO_REQUESTS =
      Word.parse("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");

  /** Returns the RLP of the header, as Ethereum has it in this fork. */
  public byte[] encoded() {
    List<byte[]> fields = new ArrayList<>();
    Collections.addAll(
        fields,
        Rlp.word(parentHash),
        Rlp.word(NO_OMMERS),
        Rlp.address(coinbase),
        Rlp.word(stateRoot),
        Rlp.word(transactionsRoot),
        Rlp.word(receiptsRoot),
        Rlp.bytes(logsBloom.array()),
        Rlp.number(0), // difficulty
        Rlp.number(number),
        Rlp.number(gasLimit),
        Rlp.number(gasUsed),
        Rlp.number(timestamp),
        Rlp.bytes(new byte[0]), // extra data
        Rlp.word(prevRandao),
        Rlp.bytes(new byte[8]), // nonce
        Rlp.number(baseFee),
        Rlp.word(EMPTY_ROOT)); // withdrawals
    if (fork.isAtLeast(Fork.CANCUN)) {
      fields.add(Rlp.number(blobGasUsed));
      fields.add(Rlp.number(excessBlobGas));
      fields.add(Rlp.word(Word.ZERO)); // root of the beacon block
    }
    if (fork.isAtLeast(Fork.PRAGUE)) {
      fields.add(Rlp.word(NO_REQUESTS));
    }
    return Rlp.list(fields);
  }

  /** Reads what {@link #encoded} wrote in {@code fork}. */
  public static BlockHeader decode(Fork fork, Rlp item) {
    List<Rlp> fields = item.items();
    boolean hasBlobs = fork.isAtLeast(Fork.CANCUN);
    return new BlockHeader(
        fork,
        fields.get(8).asLong(),
        fields.get(0).asWord(),
        fields.get(11).asLong(),
        fields.get(2).asAddress(),
        fields.get(9).asLong(),
        fields.get(10).asLong(),
        fields.get(15).asNumber(),
        fields.get(13).asWord(),
        hasBlobs ? fields.get(17).asLong() : 0,
        hasBlobs ? fields.get(18).asLong() : 0,
        fields.get(3).asWord(),
        fields.get(4).asWord(),
        fields.get(5).asWord(),
        fields.get(6).asData());
  }

  /** Computes the hash of the block. */
  public Word hash() {
    return Word.keccak(encoded());
  }
}
