package io.varve.evm;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.Word;
import io.varve.evm.trie.NodeStore;
import io.varve.evm.trie.StateTrie;
import io.varve.evm.trie.Trie;
import io.varve.model.Invariant;
import io.varve.model.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns executed transactions into the rows of one block. Not thread-safe. */
final class BlockWriter {
  private final ChainView chain;
  private final BlockContext context;
  private final ChainWriteBatch writes;
  private final ChainKeys keys;
  private final List<SignedTransaction> transactions = new ArrayList<>();
  private final List<byte[]> receipts = new ArrayList<>();
  private final byte[] bloom = Log.bloom(List.of()).array();
  private long gasUsed;
  private long blobGasUsed;
  private int logs;
  private int failed;

  BlockWriter(ChainView chain, BlockContext context, ChainWriteBatch writes) {
    this.chain = chain;
    this.context = context;
    this.writes = writes;
    this.keys = chain.storage().keys();
  }

  /** Adds the next transaction. */
  void add(SignedTransaction signed, ExecutionResult.Done done) {
    gasUsed += done.gasUsed();
    blobGasUsed += signed.transaction().blobGas();
    Receipt receipt =
        new Receipt(
            signed,
            context.number(),
            transactions.size(),
            done.succeeded(),
            done.gasUsed(),
            gasUsed,
            logs,
            done.logs());
    logs += done.logs().size();
    failed += done.succeeded() ? 0 : 1;
    Data ownBloom = Log.bloom(done.logs());
    for (int i = 0; i < bloom.length; i++) {
      bloom[i] |= ownBloom.array()[i];
    }
    transactions.add(signed);
    receipts.add(receipt.consensusEncoding(ownBloom));
    Key key = keys.receipt(receipt.position());
    writes.set(key, receipt.encoded());
    writes.set(keys.location(signed.hash()), keys.relative(key));
    new LogIndex(keys).write(receipt, writes);
  }

  int transactions() {
    return transactions.size();
  }

  int failed() {
    return failed;
  }

  /**
   * Writes the state and the block, and makes it the head, with this {@link
   * ChainHead#offsetSeconds}.
   */
  BlockHeader seal(FlatStateLayout layout, StateChanges changes, long offsetSeconds) {
    Invariant.check(gasUsed <= context.gasLimit(), "the gas of a block is within its limit");
    Map<Word, Data> newCodes = new HashMap<>(changes.codes());
    newCodes.keySet().removeIf(hash -> chain.storage().get(keys.code(hash)) != null);
    layout.write(chain.accounts(), new StateChanges(changes.accounts(), newCodes), writes);
    BlockHeader header =
        header(
            chain.settings().stateRoot() ? StateTrie.update(new TrieNodes(), changes) : Word.ZERO);
    byte[] encoded = header.encoded();
    ChainHead head =
        new ChainHead(header.number(), Word.keccak(encoded), header.timestamp(), offsetSeconds);
    long baseRevision = chain.storage().view().readRevision().value();
    writes.set(
        keys.block(head.number()),
        Block.encode(header.fork(), encoded, baseRevision, transactions));
    writes.set(keys.blockNumber(head.hash()), Rlp.number(head.number()));
    writes.set(keys.head(), head.encoded(chain.settings()));
    return header;
  }

  private BlockHeader header(Word stateRoot) {
    return new BlockHeader(
        context.fork(),
        context.number(),
        chain.chainHead().hash(),
        context.timestamp(),
        context.coinbase(),
        context.gasLimit(),
        gasUsed,
        context.baseFee(),
        context.prevRandao(),
        blobGasUsed,
        context.excessBlobGas(),
        stateRoot,
        Trie.orderedRoot(transactions.stream().map(signed -> signed.encoded().array()).toList()),
        Trie.orderedRoot(receipts),
        Data.wrap(bloom));
  }

  private final class TrieNodes implements NodeStore {
    @Override
    public byte @Nullable [] get(byte[] path) {
      return chain.storage().get(keys.trieNode(path));
    }

    @Override
    public void put(byte[] path, byte[] node) {
      writes.set(keys.trieNode(path), node);
    }

    @Override
    public void delete(byte[] path) {
      writes.set(keys.trieNode(path), null);
    }

    @Override
    public void deletePrefix(byte[] path) {
      if (chain.storage().hasKeys(keys.trieNode(path))) {
        writes.deleteAll(keys.trieNode(path));
      }
    }
  }
}
