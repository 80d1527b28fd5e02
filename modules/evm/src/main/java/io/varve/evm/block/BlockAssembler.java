package io.varve.evm.block;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import io.varve.evm.trie.Trie;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Collects the executed transactions of one block, and computes its header. Not thread-safe. */
public final class BlockAssembler {
  private final BlockContext context;
  private final List<Receipt> receipts = new ArrayList<>();
  private final List<byte[]> encodedReceipts = new ArrayList<>();
  private final byte[] bloom = Log.bloom(List.of()).array();
  private long gasUsed;
  private long blobGasUsed;
  private int logs;

  public BlockAssembler(BlockContext context) {
    this.context = context;
  }

  /** Adds the next transaction, and returns its receipt. */
  public Receipt add(SignedTransaction signed, ExecutionResult.Done done) {
    gasUsed += done.gasUsed();
    blobGasUsed += signed.transaction().blobGas();
    Receipt receipt =
        new Receipt(
            signed,
            context.number(),
            receipts.size(),
            done.succeeded(),
            done.gasUsed(),
            gasUsed,
            logs,
            done.logs());
    logs += done.logs().size();
    Data ownBloom = Log.bloom(done.logs());
    for (int i = 0; i < bloom.length; i++) {
      bloom[i] |= ownBloom.array()[i];
    }
    receipts.add(receipt);
    encodedReceipts.add(receipt.consensusEncoding(ownBloom));
    return receipt;
  }

  public BlockContext context() {
    return context;
  }

  /** Returns the receipts so far, in order. */
  public List<Receipt> receipts() {
    return Collections.unmodifiableList(receipts);
  }

  /** Returns the gas that further transactions may use. */
  public long gasLeft() {
    return context.gasLimit() - gasUsed;
  }

  /** Returns the header of the block with the transactions so far. */
  public BlockHeader header(Word parentHash, Word stateRoot) {
    return new BlockHeader(
        context.fork(),
        context.number(),
        parentHash,
        context.timestamp(),
        context.coinbase(),
        context.gasLimit(),
        gasUsed,
        context.baseFee(),
        context.prevRandao(),
        blobGasUsed,
        context.excessBlobGas(),
        stateRoot,
        Trie.orderedRoot(
            receipts.stream().map(each -> each.transaction().encoded().array()).toList()),
        Trie.orderedRoot(encodedReceipts),
        Data.wrap(bloom.clone()));
  }
}
