package io.varve.evm;

import static io.varve.evm.ChainException.Kind.LIMIT;
import static io.varve.evm.ChainException.Kind.MISSING_STATE;

import io.varve.evm.block.Execution;
import io.varve.evm.block.LogFilter;
import io.varve.evm.block.MinedLog;
import io.varve.evm.block.Receipt;
import io.varve.evm.block.StateOverlay;
import io.varve.evm.block.SystemContract;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult;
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
import io.varve.model.api.StoreException;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.txn.StoreTransactionManager;
import java.math.BigInteger;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A chain at one revision of the store. Valid only within {@link Chain#read}. Blocks, receipts and
 * logs are never pruned; the state after a past block is readable as long as the store retains the
 * block's revision.
 */
public final class ChainView {
  /** The bytes that each log counts toward the size limit of a search, in addition to its data. */
  private static final int LOG_OVERHEAD_BYTES = 256;

  private final Shared shared;
  private final ChainSettings settings;
  private final StoreTransactionManager transactions;
  private final ChainKeys keys;
  private final ChainStorage storage;
  private final ChainHead head;

  /** The clock's time, which is read once so that all times of a view are consistent. */
  private final long clockSeconds;

  /** Read on first use. */
  private @Nullable NextBlockSettings nextBlockSettings;

  /** The objects that all views of a chain share. */
  record Shared(
      ChainSettings settings,
      FlatStateLayout layout,
      InstantSource clock,
      PendingBlockCache pendingBlocks) {}

  /** A block with its transactions. */
  public record BlockWithReceipts(Block block, List<Receipt> receipts) {}

  ChainView(Shared shared, StoreTransactionManager transactions, ReadView view) {
    this.shared = shared;
    this.settings = shared.settings();
    this.transactions = transactions;
    this.keys = shared.layout().keys();
    this.clockSeconds = shared.clock().millis() / 1000;
    this.storage = new ChainStorage(keys, view);
    this.head =
        Objects.requireNonNullElse(
            storage.get(keys.head(), item -> ChainHead.decode(item, settings)), ChainHead.NONE);
  }

  /** Returns the newest block. */
  public Block head() {
    return ChainStorage.required(block(head.number()));
  }

  /** Returns the number of the newest block. */
  public long headNumber() {
    return head.number();
  }

  /**
   * Finds the first block that satisfies {@code property} by binary search, or returns the newest
   * block if no block does. Every block after a matching block must match too.
   */
  public Block firstBlock(Predicate<Block> property) {
    long low = 0;
    long high = head.number();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (property.test(ChainStorage.required(block(middle)))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return ChainStorage.required(block(low));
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

  /** Returns the transactions in the mempool, grouped by sender and ordered by nonce. */
  public List<SignedTransaction> pending() {
    return mempool().all();
  }

  /**
   * Returns the hashes of the transactions that were in the mempool at an earlier revision, or an
   * empty set if that revision is pruned.
   */
  public Set<Word> pendingAt(long revision) {
    try {
      return transactions.read(
          new ReadPoint.AtRevision(new Revision(revision)),
          view ->
              new ChainView(shared, transactions, view)
                  .pending().stream().map(SignedTransaction::hash).collect(Collectors.toSet()));
    } catch (StoreException e) {
      if (!isMissingRevision(e)) {
        throw e;
      }
      return Set.of();
    }
  }

  /** Whether a transaction has entered or left the mempool after {@code revision}. */
  public boolean hasMempoolChangedAfter(long revision) {
    Entry size = storage.view().get(keys.mempoolSize());
    return size != null && size.revision().value() > revision;
  }

  /** Reads the whole mempool. */
  Mempool mempool() {
    Mempool mempool = new Mempool(keys, settings.mempool());
    mempool.refresh(storage);
    return mempool;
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

  /**
   * Returns the matching logs in order. Throws LIMIT if there are too many logs, or if the search
   * takes too long.
   */
  public List<MinedLog> logs(LogFilter filter) {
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
    private final List<MinedLog> found = new ArrayList<>();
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
              new MinedLog(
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

  /**
   * Runs {@code work} on the state after a block. Throws MISSING_STATE if that state was pruned.
   */
  public <T extends @Nullable Object> T state(Block block, Function<HistoricalState, T> work) {
    BlockHeader header = block.header();
    return after(
        block,
        past ->
            work.apply(
                new HistoricalState(past, past.accounts(), header, context(header), deadline())));
  }

  /** Whether the retention still covers the state after a block. A hold may keep older states. */
  public boolean retainsState(Block block) {
    Block next = block(block.number() + 1);
    try {
      return next == null || at(next.baseRevision(), block.hash(), _ -> true);
    } catch (ChainException _) {
      return false;
    }
  }

  /** Runs {@code work} on the state after the {@link #pendingBlock}. */
  public <T extends @Nullable Object> T pendingState(Function<HistoricalState, T> work) {
    BlockContext context = nextContext(nextTimestamp());
    PendingBlockCache.PendingBlock pending = shared.pendingBlocks().get(this, context);
    StateOverlay state = new StateOverlay(accounts());
    state.apply(pending.changes());
    return work.apply(new HistoricalState(this, state, pending.header(), context, deadline()));
  }

  /**
   * Returns the block that would result from mining the waiting transactions now. Its state root is
   * zero.
   */
  public BlockWithReceipts pendingBlock() {
    PendingBlockCache.PendingBlock pending =
        shared.pendingBlocks().get(this, nextContext(nextTimestamp()));
    return new BlockWithReceipts(
        Block.unstored(pending.header(), pending.receipts()), pending.receipts());
  }

  /**
   * Re-executes the transactions of a block, up to the index {@code last}. The block must not be
   * block 0. Throws MISSING_STATE and LIMIT.
   *
   * @param run runs each transaction, with a tracer of its choice
   */
  public void replay(Block block, int last, BiFunction<Receipt, Execution, ExecutionResult> run) {
    BlockContext context = context(block.header());
    Runnable deadline = deadline();
    var _ =
        after(
            ChainStorage.required(block(block.number() - 1)),
            past -> {
              StateOverlay state =
                  block.hasSystemCalls()
                      ? SystemContract.beginBlock(past.accounts(), context)
                      : new StateOverlay(past.accounts());
              for (int index = 0; index <= last; index++) {
                Receipt receipt = receiptAt(ChainKeys.position(block.number(), index));
                Execution execution = Execution.of(state, context, receipt.transaction(), deadline);
                if (run.apply(receipt, execution) instanceof ExecutionResult.Done done) {
                  state.apply(done, context.coinbase());
                }
              }
              return true;
            });
  }

  /**
   * Runs {@code work} on the chain as it was after a block. That state existed from the block's
   * revision until the next block began. The retention keeps the end of this span longest, whereas
   * a hold keeps the start of the span.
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
   * Whether a block was committed in this store, rather than copied from another store. A copy
   * arrives in chunks, so the revision of a copied block may contain only a part of the block's
   * state.
   */
  private boolean isOwnCommit(Block block) {
    Block parent = block.number() == 0 ? null : block(block.number() - 1);
    return block.baseRevision() < block.revision()
        && (parent == null || parent.revision() <= block.baseRevision());
  }

  /**
   * Runs {@code work} on the chain at a revision. Throws MISSING_STATE unless {@code expectedHead}
   * was the head of the chain at that revision. The check is needed because the revisions in a
   * chain that was copied from another store refer to different states.
   */
  <T extends @Nullable Object> T at(long revision, Word expectedHead, Function<ChainView, T> work) {
    try {
      return transactions.read(
          new ReadPoint.AtRevision(new Revision(revision)),
          view -> {
            var _ = view.count(KeyRange.prefix(settings.prefix()), 1); // throws if it is pruned
            ChainView past = new ChainView(shared, transactions, view);
            if (!past.head.hash().equals(expectedHead)) {
              throw missingState(expectedHead);
            }
            return work.apply(past);
          });
    } catch (StoreException e) {
      throw isMissingRevision(e) ? missingState(expectedHead) : e;
    }
  }

  private static boolean isMissingRevision(StoreException e) {
    return switch (e.code()) {
      case REVISION_PRUNED, REVISION_LOST, REVISION_IN_FUTURE -> true;
      default -> false;
    };
  }

  private static ChainException missingState(Word block) {
    return MISSING_STATE.because(
        "missing state: the store no longer has the state of block %s. To keep a state, hold the"
            + " revision of its block, or raise varve.prune.keep-age.",
        block);
  }

  /**
   * Returns a check that throws LIMIT once the timeout of a call, measured from now, has passed.
   */
  private Runnable deadline() {
    long timeoutMs = settings.calls().timeout().toMillis();
    InstantSource clock = shared.clock();
    long endMs = clock.millis() + timeoutMs;
    return () -> {
      if (clock.millis() > endMs) {
        throw LIMIT.because("The request took longer than %d ms.", timeoutMs);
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
    NextBlockSettings chosen = nextBlockSettings();
    return new BlockContext(
        settings.fork(),
        settings.chainId(),
        head.number() + 1,
        timestamp,
        chosen.get(NextBlockSettings.Field.COINBASE).map(Address::of).orElse(blocks.coinbase()),
        chosen.get(NextBlockSettings.Field.GAS_LIMIT).map(Word::u0).orElse(blocks.gasLimit()),
        nextBaseFee(),
        chosen.get(NextBlockSettings.Field.PREV_RANDAO).orElse(head.hash()),
        0,
        new BlockHashes());
  }

  /** Returns the base fee of the next block, in wei. */
  public BigInteger nextBaseFee() {
    return nextBlockSettings()
        .get(NextBlockSettings.Field.BASE_FEE)
        .map(Word::toBigInteger)
        .orElse(settings.blocks().baseFee());
  }

  /** Returns the account that gets the tips of the next block. */
  public Address nextCoinbase() {
    return nextContext(0).coinbase();
  }

  /** Returns the time of the next block, in seconds, if it were mined now. */
  long nextTimestamp() {
    NextBlockSettings chosen = nextBlockSettings();
    long timestamp =
        chosen
            .get(NextBlockSettings.Field.TIMESTAMP)
            .map(Word::u0)
            .or(
                () ->
                    chosen
                        .get(NextBlockSettings.Field.TIMESTAMP_INTERVAL)
                        .map(seconds -> head.timestamp() + seconds.u0()))
            .orElseGet(this::now);
    return Math.max(head.timestamp(), timestamp);
  }

  /**
   * Returns the timestamp of the next block if {@code seconds} more seconds passed first. A
   * timestamp that was chosen explicitly is returned unchanged.
   */
  public long nextTimestampAfter(long seconds) {
    NextBlockSettings chosen = nextBlockSettings();
    if (chosen.get(NextBlockSettings.Field.TIMESTAMP).isPresent()) {
      return nextTimestamp();
    }
    return (chosen.get(NextBlockSettings.Field.TIMESTAMP_INTERVAL).isPresent()
            ? head.timestamp()
            : now())
        + seconds;
  }

  NextBlockSettings nextBlockSettings() {
    if (nextBlockSettings == null) {
      NextBlockSettings stored =
          settings.dev() ? storage.get(keys.nextBlockSettings(), NextBlockSettings::decode) : null;
      nextBlockSettings = stored == null ? NextBlockSettings.NONE : stored;
    }
    return nextBlockSettings;
  }

  /** Returns the mining mode, which determines when the chain builds blocks. */
  public MiningMode miningMode() {
    MiningMode stored = settings.dev() ? storage.get(keys.miningMode(), MiningMode::decode) : null;
    return stored == null ? MiningMode.of(settings) : stored;
  }

  /** Whether a dev chain lets transactions of {@code account} be sent without its key. */
  public boolean isImpersonated(Address account) {
    return settings.dev()
        && (storage.get(keys.impersonated(account)) != null
            || storage.get(keys.impersonated(null)) != null);
  }

  /** Returns the revision of the store that this view shows. */
  public long revision() {
    return storage.view().readRevision().value();
  }

  /**
   * Looks up block hashes and caches them, because the gas of BLOCKHASH is far too little to pay
   * for reading a block. A simulation may ask for a block that does not exist, whose hash is zero.
   */
  private final class BlockHashes implements LongFunction<Word> {
    private final Map<Long, Word> known = new ConcurrentHashMap<>();

    @Override
    public Word apply(long number) {
      if (number >= head.number()) {
        return number == head.number() ? head.hash() : Word.ZERO;
      }
      return known.computeIfAbsent(number, _ -> ChainStorage.required(block(number)).hash());
    }
  }

  /**
   * Returns the time of the chain in seconds. It never decreases, even if the clock is set back.
   */
  long now() {
    return Math.max(head.timestamp(), clockSeconds() + head.offsetSeconds());
  }

  long clockSeconds() {
    return clockSeconds;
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
    return shared.layout().state(storage.view());
  }

  /** Returns an account in the newest state; {@link Account#EMPTY} if it does not exist. */
  public Account account(Address address) {
    return Objects.requireNonNullElse(accounts().account(address), Account.EMPTY);
  }
}
