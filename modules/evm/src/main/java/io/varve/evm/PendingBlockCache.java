package io.varve.evm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.evm.block.BlockAssembler;
import io.varve.evm.block.ParallelExecutor;
import io.varve.evm.block.Receipt;
import io.varve.evm.block.StateOverlay;
import io.varve.evm.block.SystemContract;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.Word;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Computes the block that would result from mining the waiting transactions now, and caches the
 * last result. Only one thread computes at a time, which limits the heap. Thread-safe.
 */
final class PendingBlockCache {
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable PendingBlock last;

  /**
   * A block that is not stored.
   *
   * @param baseRevision the revision from whose state and mempool the block was built
   * @param changes the changes that the block makes to that state
   */
  record PendingBlock(
      long baseRevision, BlockHeader header, List<Receipt> receipts, StateChanges changes) {}

  PendingBlock get(ChainView chain, BlockContext context) {
    if (Mempool.Size.read(chain.storage()).count() == 0) {
      return execute(chain, context, List.of());
    }
    lock.lock();
    try {
      PendingBlock block = last;
      if (block == null
          || block.baseRevision() != chain.revision()
          || block.header().timestamp() != context.timestamp()) {
        int limit = chain.settings().blocks().maxTransactions();
        block = execute(chain, context, chain.mempool().runnable(chain, limit));
        last = block;
      }
      return block;
    } finally {
      lock.unlock();
    }
  }

  private static PendingBlock execute(
      ChainView chain, BlockContext context, List<SignedTransaction> transactions) {
    StateOverlay state = SystemContract.beginBlock(chain.accounts(), context);
    ParallelExecutor.Result result = ParallelExecutor.executeSerially(state, context, transactions);
    state.apply(result.changes());
    BlockAssembler body = new BlockAssembler(context);
    for (int i = 0; i < result.executions().size(); i++) {
      if (result.executions().get(i) instanceof ExecutionResult.Done done) {
        var _ = body.add(transactions.get(i), done);
      }
    }
    BlockHeader header = body.header(chain.chainHead().hash(), Word.ZERO);
    return new PendingBlock(chain.revision(), header, body.receipts(), state.changes());
  }
}
