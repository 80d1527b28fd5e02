package io.varve.evm;

import io.varve.evm.block.BlockAssembler;
import io.varve.evm.block.Receipt;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Account;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Data;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.Word;
import io.varve.evm.trie.NodeStore;
import io.varve.evm.trie.StateTrie;
import io.varve.model.Invariant;
import io.varve.model.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns executed transactions into the rows of one block. Not thread-safe. */
final class BlockWriter {
  private final ChainView chain;
  private final ChainWriteBatch writes;
  private final ChainKeys keys;
  private final BlockAssembler body;
  private int failed;

  BlockWriter(ChainView chain, BlockContext context, ChainWriteBatch writes) {
    this.chain = chain;
    this.writes = writes;
    this.keys = chain.storage().keys();
    this.body = new BlockAssembler(context);
  }

  /** Adds the next transaction. */
  void add(SignedTransaction signed, ExecutionResult.Done done) {
    Receipt receipt = body.add(signed, done);
    failed += done.succeeded() ? 0 : 1;
    Key key = keys.receipt(ChainKeys.position(receipt));
    writes.set(key, receipt.encoded());
    writes.set(keys.location(signed.hash()), keys.relative(key));
    new LogIndex(keys).write(receipt, writes);
  }

  int transactions() {
    return body.receipts().size();
  }

  int failed() {
    return failed;
  }

  /**
   * Writes the state and the block, and makes the block the head of the chain, with the given
   * {@link ChainHead#offsetSeconds}.
   */
  BlockHeader seal(FlatStateLayout layout, StateChanges changes, long offsetSeconds) {
    Invariant.check(body.gasLeft() >= 0, "the gas of a block is within its limit");
    BlockHeader header = body.header(chain.chainHead().hash(), writeState(layout, changes));
    byte[] encoded = header.encoded();
    ChainHead head =
        new ChainHead(header.number(), Word.keccak(encoded), header.timestamp(), offsetSeconds);
    writes.set(
        keys.block(head.number()),
        Block.encode(header.fork(), encoded, chain.revision(), body.receipts()));
    writes.set(keys.blockNumber(head.hash()), Rlp.number(head.number()));
    writes.set(keys.head(), head.encoded(chain.settings()));
    return header;
  }

  /**
   * Writes state changes, and returns the new state root, or zero on a chain without state roots.
   */
  Word writeState(FlatStateLayout layout, StateChanges changes) {
    Map<Word, Data> newCodes = new HashMap<>(changes.codes());
    newCodes
        .keySet()
        .removeIf(
            hash -> hash.equals(Account.NO_CODE) || chain.storage().get(keys.code(hash)) != null);
    layout.write(chain.accounts(), new StateChanges(changes.accounts(), newCodes), writes);
    return chain.settings().stateRoot() ? StateTrie.update(new TrieNodes(), changes) : Word.ZERO;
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
