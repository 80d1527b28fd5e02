package io.varve.evm.block;

import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in a block, with its result.
 *
 * @param cumulativeGasUsed the gas of the block up to and including this transaction
 * @param firstLogIndex the number of logs that earlier transactions in the block emitted
 */
public record Receipt(
    SignedTransaction transaction,
    long blockNumber,
    int index,
    boolean succeeded,
    long gasUsed,
    long cumulativeGasUsed,
    int firstLogIndex,
    List<Log> logs) {
  /** Returns the address of the contract that the transaction was to create, or null for a call. */
  public @Nullable Address contractAddress() {
    Transaction sent = transaction.transaction();
    return sent.to() == null ? Address.ofCreate(transaction.sender(), sent.nonce()) : null;
  }

  /** Returns the encoding from which Ethereum computes the receipts root. */
  public byte[] consensusEncoding(Data bloom) {
    return transaction
        .transaction()
        .type()
        .envelop(
            Rlp.list(
                Rlp.number(succeeded ? 1 : 0),
                Rlp.number(cumulativeGasUsed),
                Rlp.bytes(bloom.array()),
                Rlp.list(logs, Log::encoded)));
  }

  public byte[] encoded() {
    return Rlp.list(
        Rlp.bytes(transaction.encoded().array()),
        Rlp.address(transaction.sender()),
        Rlp.number(blockNumber),
        Rlp.number(index),
        Rlp.number(succeeded ? 1 : 0),
        Rlp.number(gasUsed),
        Rlp.number(cumulativeGasUsed),
        Rlp.number(firstLogIndex),
        Rlp.list(logs, Log::encoded));
  }

  public static Receipt decode(Rlp item) {
    Iterator<Rlp> fields = item.items().iterator();
    return new Receipt(
        SignedTransaction.decode(fields.next().asBytes(), fields.next().asAddress()),
        fields.next().asLong(),
        (int) fields.next().asLong(),
        fields.next().asLong() == 1,
        fields.next().asLong(),
        fields.next().asLong(),
        (int) fields.next().asLong(),
        fields.next().asList(Log::decode));
  }
}
