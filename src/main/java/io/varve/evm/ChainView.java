package io.varve.evm;

import static io.varve.evm.ChainException.Kind.LIMIT;
import static io.varve.evm.ChainException.Kind.MISSING_STATE;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.Tracer;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Log;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreException;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.txn.StoreTransactionManager;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A chain at one revision of the store. Valid only within {@link Chain#read}. Blocks, receipts and
 * logs are never pruned; the state of a past block lasts as long as the store keeps its revision.
 */
public final class ChainView {
  /** What a log counts toward the bound of a search, beside its data. */
  private static final int LOG_OVERHEAD_BYTES = 256;

  private final ChainSettings settings;
  private final FlatStateLayout layout;
  private final InstantSource clock;
  private final StoreTransactionManager transactions;
  private final ChainKeys keys;
  private final ChainStorage storage;
  private final ChainHead head;

  ChainView(
      ChainSettings settings,
      FlatStateLayout layout,
      InstantSource clock,
      StoreTransactionManager transactions,
      ReadView view) {
    this.settings = settings;
    this.layout = layout;
    this.clock = clock;
    this.transactions = transactions;
    this.keys = layout.keys();
    this.storage = new ChainStorage(keys, view);
    this.head =
        Objects.requireNonNullElse(
            storage.get(keys.head(), item -> ChainHead.decode(item, settings)), ChainHead.NONE);
  }

  /** Returns the newest block. */
  public Block head() {
    return ChainStorage.required(block(head.number()));
  }

  /** Returns the block with this number, or null. */
  public @Nullable Block block(long number) {
    Entry row = storage.view().get(keys.block(number));
    return row == null ? null : Block.decode(row);
  }

  /** Returns the block with this hash, or null. */
  public @Nullable Block block(Word hash) {
    Long number = storage.get(keys.blockNumber(hash), Rlp::asLong);
    return number == null ? null : block(number);
  }

  /** Returns the transactions of a block with their results, in order. */
  public List<Receipt> receipts(Block block) {
    return IntStream.range(0, block.transactions().size())
        .mapToObj(index -> receiptAt(ChainKeys.position(block.number(), index)))
        .toList();
  }

  /** Returns the receipt at {@code index} of a block, or null. */
  public @Nullable Receipt receipt(Block block, int index) {
    return index < 0 || index >= block.transactions().size()
        ? null
        : receiptAt(ChainKeys.position(block.number(), index));
  }

  /** Returns the receipt of a transaction, or null if it is in no block. */
  public @Nullable Receipt receipt(Word transaction) {
    return locate(transaction, keys.receipts(), Receipt::decode);
  }

  private Receipt receiptAt(long position) {
    return ChainStorage.required(storage.get(keys.receipt(position), Receipt::decode));
  }

  /** Returns a transaction that waits in the mempool, or null. */
  public @Nullable SignedTransaction pending(Word hash) {
    return locate(hash, keys.mempool(), item -> Mempool.PendingTransaction.decode(item).signed());
  }

  private <T> @Nullable T locate(Word transaction, Key among, Function<Rlp, T> decoder) {
    byte[] location = storage.get(keys.location(transaction));
    Key key = location == null ? null : keys.resolve(location);
    return key != null && key.startsWith(among) ? storage.get(key, decoder) : null;
  }

  /** Returns the lowest nonce of an account that is neither in a block nor in the mempool. */
  public long pendingNonce(Address sender) {
    long nonce = account(sender).nonce();
    while (storage.get(keys.waiting(sender, nonce)) != null) {
      nonce++;
    }
    return nonce;
  }

  /** Returns the logs that match, in order. Throws LIMIT if they are too many, or take too long. */
  public List<LogEntry> logs(LogFilter filter) {
    long last = Math.min(filter.toBlock(), head.number());
    LogSearch search =
        new LogSearch(new LogFilter(filter.fromBlock(), last, filter.addresses(), filter.topics()));
    if (filter.fromBlock() <= last) {
      new LogIndex(keys).search(storage, search.filter, deadline(), search::examine);
    }
    return search.found;
  }

  private final class LogSearch {
    private final LogFilter filter;
    private final List<LogEntry> found = new ArrayList<>();
    private long bytes;
    private Block block = head();

    LogSearch(LogFilter filter) {
      this.filter = filter;
    }

    void examine(long position) {
      Receipt receipt = receiptAt(position);
      if (block.number() != receipt.blockNumber()) {
        block = ChainStorage.required(block(receipt.blockNumber()));
      }
      for (int i = 0; i < receipt.logs().size(); i++) {
        Log log = receipt.logs().get(i);
        if (filter.matches(log)) {
          bytes += LOG_OVERHEAD_BYTES + log.data().length();
          found.add(
              new LogEntry(
                  log,
                  block.number(),
                  block.hash(),
                  block.header().timestamp(),
                  receipt.transaction().hash(),
                  receipt.index(),
                  receipt.firstLogIndex() + i));
        }
      }
      ChainSettings.Calls bounds = settings.calls();
      if (found.size() > bounds.maxLogs() || bytes > bounds.maxLogBytes()) {
        throw LIMIT.because(
            "The query returned more than %d results or %d bytes at block %d. Ask for fewer"
                + " blocks.",
            bounds.maxLogs(), bounds.maxLogBytes(), block.number());
      }
    }
  }

  /** Runs {@code work} on the state after a block. Throws MISSING_STATE if that was pruned. */
  public <T extends @Nullable Object> T state(Block block, Function<HistoricalState, T> work) {
    return after(
        block,
        past ->
            work.apply(
                new HistoricalState(past, past.accounts(), context(block.header()), deadline())));
  }

  /** Runs {@code work} on the newest state, with the number and the time of the next block. */
  public <T extends @Nullable Object> T pendingState(Function<HistoricalState, T> work) {
    return work.apply(new HistoricalState(this, accounts(), nextContext(now()), deadline()));
  }

  /** Executes a transaction again, for {@code tracer}. Throws MISSING_STATE and LIMIT. */
  public ExecutionResult trace(Receipt receipt, Tracer tracer) {
    Block block = ChainStorage.required(block(receipt.blockNumber()));
    BlockContext context = context(block.header());
    Runnable deadline = deadline();
    return after(
        ChainStorage.required(block(block.number() - 1)),
        past -> {
          StateOverlay state = new StateOverlay(past.accounts());
          for (int index = 0; index < receipt.index(); index++) {
            deadline.run();
            SignedTransaction earlier =
                receiptAt(ChainKeys.position(block.number(), index)).transaction();
            if (replay(state, context, earlier, null, deadline)
                instanceof ExecutionResult.Done done) {
              state.apply(done, context.coinbase());
            }
          }
          return replay(state, context, receipt.transaction(), tracer, deadline);
        });
  }

  private static ExecutionResult replay(
      WorldState state,
      BlockContext context,
      SignedTransaction signed,
      @Nullable Tracer tracer,
      Runnable deadline) {
    return Evm.execute(
        state,
        context,
        signed.transaction(),
        signed.sender(),
        new Evm.Options(false, tracer, deadline));
  }

  /**
   * Runs {@code work} on the chain as it was after a block. That state lasted from the revision of
   * the block until the next block began. Retention keeps the end of this span longest, and a hold
   * keeps its start.
   */
  private <T extends @Nullable Object> T after(Block block, Function<ChainView, T> work) {
    Block next = block.number() == head.number() ? null : block(block.number() + 1);
    if (next == null) {
      return work.apply(this);
    }
    try {
      return at(next.baseRevision(), block.hash(), work);
    } catch (ChainException e) {
      if (e.kind() != MISSING_STATE || !isOwnCommit(block)) {
        throw e;
      }
      return at(block.revision(), block.hash(), work);
    }
  }

  /**
   * Whether a block was made in this store. A copy arrives in chunks, so the revision of a copied
   * block may have only a part of its state.
   */
  private boolean isOwnCommit(Block block) {
    Block parent = block.number() == 0 ? null : block(block.number() - 1);
    return block.baseRevision() < block.revision()
        && (parent == null || parent.revision() <= block.baseRevision());
  }

  /**
   * Runs {@code work} on the chain at a revision. Throws MISSING_STATE unless {@code expectedHead}
   * was its head then: in a chain that was copied from another store, the revisions mean other
   * states.
   */
  <T extends @Nullable Object> T at(long revision, Word expectedHead, Function<ChainView, T> work) {
    try {
      return transactions.read(
          new ReadPoint.AtRevision(new Revision(revision)),
          view -> {
            var _ = view.count(KeyRange.prefix(settings.prefix()), 1); // throws if it is pruned
            ChainView past = new ChainView(settings, layout, clock, transactions, view);
            if (!past.head.hash().equals(expectedHead)) {
              throw missingState(expectedHead);
            }
            return work.apply(past);
          });
    } catch (StoreException e) {
      throw switch (e.code()) {
        case REVISION_PRUNED, REVISION_LOST, REVISION_IN_FUTURE -> missingState(expectedHead);
        default -> e;
      };
    }
  }

  private static ChainException missingState(Word block) {
    return MISSING_STATE.because(
        "missing state: the store no longer has the state of block %s. To keep a state, hold the"
            + " revision of its block, or raise varve.prune.keep-age.",
        block);
  }

  /** Returns a check that throws LIMIT once the time of a call, from now, is over. */
  private Runnable deadline() {
    long timeoutMs = settings.calls().timeout().toMillis();
    long endMs = clock.millis() + timeoutMs;
    return () -> {
      if (clock.millis() > endMs) {
        throw LIMIT.because(
            "The request took longer than %d ms (varve.evm.call.timeout).", timeoutMs);
      }
    };
  }

  private BlockContext context(BlockHeader header) {
    return new BlockContext(
        header.fork(),
        settings.chainId(),
        header.number(),
        header.timestamp(),
        header.coinbase(),
        header.gasLimit(),
        header.baseFee(),
        header.prevRandao(),
        header.excessBlobGas(),
        new BlockHashes());
  }

  BlockContext nextContext(long timestamp) {
    ChainSettings.Blocks blocks = settings.blocks();
    return new BlockContext(
        settings.fork(),
        settings.chainId(),
        head.number() + 1,
        timestamp,
        blocks.coinbase(),
        blocks.gasLimit(),
        blocks.baseFee(),
        head.hash(),
        0,
        new BlockHashes());
  }

  /** Reads each hash once: BLOCKHASH costs a contract far less than a read of a block. */
  private final class BlockHashes implements LongFunction<Word> {
    private final Map<Long, Word> known = new ConcurrentHashMap<>();

    @Override
    public Word apply(long number) {
      return known.computeIfAbsent(number, _ -> ChainStorage.required(block(number)).hash());
    }
  }

  /** The time of the chain in seconds. It never goes back, even if the clock does. */
  long now() {
    return Math.max(head.timestamp(), clockSeconds() + head.offsetSeconds());
  }

  long clockSeconds() {
    return clock.millis() / 1000;
  }

  boolean exists() {
    return !head.equals(ChainHead.NONE);
  }

  ChainHead chainHead() {
    return head;
  }

  ChainStorage storage() {
    return storage;
  }

  ChainSettings settings() {
    return settings;
  }

  WorldState accounts() {
    return layout.state(storage.view());
  }

  Account account(Address address) {
    return Objects.requireNonNullElse(accounts().account(address), Account.EMPTY);
  }
}
