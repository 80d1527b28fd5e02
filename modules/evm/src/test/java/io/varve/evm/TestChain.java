package io.varve.evm;

import io.varve.backpressure.WriteAdmission;
import io.varve.evm.block.Receipt;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.log.file.MemoryLogs;
import io.varve.log.segment.ControlledLogs;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.model.history.Retention;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TransactionSettings;
import io.varve.txn.event.TransactionListener;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A chain on RocksDB, with a clock and a log that the test controls. Its miner is not started. */
public final class TestChain implements AutoCloseable {
  public static final BigInteger GWEI = BigInteger.TEN.pow(9);
  public static final ChainSettings DEV =
      new ChainSettings(
          "dev",
          Key.of("evm/dev/"),
          31_337,
          Fork.OSAKA,
          true,
          false,
          Map.of(),
          ChainSettings.Blocks.DEFAULTS,
          ChainSettings.Pool.DEFAULTS,
          ChainSettings.Calls.DEFAULTS);
  static final Duration KEEP_AGE = Duration.ofMinutes(5);

  private static final List<Address> ACCOUNTS = List.copyOf(DevAccounts.keys().keySet());

  public final ManualClock clock = new ManualClock(1_800_000_000_000L);
  final WriteAdmission admission = new WriteAdmission();
  private final MemoryLogs disk = new MemoryLogs(1);
  final ControlledLogs logs = new ControlledLogs(disk);
  private final Path directory;
  private final Chain chain;
  private MvccStore store;
  private StoreTransactionManager transactions;

  public TestChain(Path directory) {
    this(directory, DEV);
  }

  public TestChain(Path directory, ChainSettings settings) {
    this(directory, settings, ChainListener.NONE);
  }

  public TestChain(Path directory, ChainSettings settings, ChainListener listener) {
    this.directory = directory;
    open();
    this.chain = new Chain(settings, this::transactions, clock, listener);
  }

  private void open() {
    MvccSettings settings =
        MvccSettings.defaults(directory)
            .with(new Retention(1, KEEP_AGE))
            .with(new CommitLogOptions(logs, 256 << 10));
    store =
        MvccStoreFactory.open(
            RocksDbStorageService.open(RocksDbSettings.defaults(directory.resolve("db"))),
            settings,
            clock,
            StoreId.of(1),
            MvccListener.NONE);
    transactions =
        StoreTransactionManager.start(
            store,
            TransactionSettings.DEFAULTS,
            System::nanoTime,
            admission,
            TransactionListener.NONE);
  }

  /**
   * Returns the settings of a dev chain with state roots, whose transactions wait if {@code
   * blockSize} is above 1.
   */
  public static ChainSettings settings(Fork fork, int blockSize, ChainSettings.Pool mempool) {
    var blocks =
        new ChainSettings.Blocks(
            Duration.ofDays(blockSize > 1 ? 1 : 0),
            blockSize,
            30_000_000,
            GWEI,
            Address.of(0xc0ffee),
            3);
    return new ChainSettings(
        "dev",
        DEV.prefix(),
        DEV.chainId(),
        fork,
        true,
        true,
        Map.of(),
        blocks,
        mempool,
        DEV.calls());
  }

  public Chain chain() {
    return chain;
  }

  public MvccStore store() {
    return store;
  }

  public StoreTransactionManager transactions() {
    return transactions;
  }

  public static Address account(int index) {
    return ACCOUNTS.get(index);
  }

  /**
   * Returns a transaction with a million gas, a tip of {@code tipGwei}, and twice that as its fee
   * cap.
   */
  public static Transaction transaction(
      long nonce, @Nullable Address to, BigInteger value, String data, int tipGwei) {
    BigInteger tip = GWEI.multiply(BigInteger.valueOf(tipGwei));
    return new Transaction(
        Transaction.Type.DYNAMIC_FEE,
        DEV.chainId(),
        nonce,
        tip,
        tip.shiftLeft(1),
        1_000_000,
        to,
        value,
        Data.parse(data),
        List.of(),
        BigInteger.ZERO,
        List.of(),
        List.of());
  }

  public static SignedTransaction sign(int sender, Transaction transaction) {
    return transaction.sign(Objects.requireNonNull(DevAccounts.keys().get(account(sender))));
  }

  /** Submits a transaction, waits until it is durable, and returns its hash. */
  public Word send(SignedTransaction signed) {
    chain.submit(signed).run();
    return signed.hash();
  }

  /** Sends a transaction of a dev account with its next nonce. */
  public Word send(int sender, @Nullable Address to, long wei, String data) {
    long nonce = chain.read(view -> view.pendingNonce(account(sender)));
    return send(sign(sender, transaction(nonce, to, BigInteger.valueOf(wei), data, 1)));
  }

  /** Deploys a contract whose code is {@code code}, in hexadecimal. */
  public Address deploy(String code) {
    Word hash = send(0, null, 0, creation(code));
    chain.mine();
    return Objects.requireNonNull(receipt(hash).contractAddress());
  }

  /** Returns init code that returns {@code code}. */
  static String creation(String code) {
    return "61" + HexFormat.of().toHexDigits((short) (code.length() / 2)) + "80600a5f395ff3" + code;
  }

  public Receipt receipt(Word hash) {
    return chain.read(view -> ChainStorage.required(view.receipt(hash)));
  }

  /** Executes a transaction of a block again. */
  ExecutionResult.Done replay(Word hash) {
    Receipt receipt = receipt(hash);
    List<ExecutionResult> results = new ArrayList<>();
    return chain.read(
        view -> {
          view.replay(
              ChainStorage.required(view.block(receipt.blockNumber())),
              receipt.index(),
              (_, execution) -> {
                results.add(execution.run(null));
                return results.getLast();
              });
          return (ExecutionResult.Done) results.getLast();
        });
  }

  /** Runs a round of the miner, as at the end of an interval. */
  public void runMiner() {
    chain.mine();
  }

  public Block head() {
    return chain.read(ChainView::head);
  }

  public <T> T at(Block block, Function<HistoricalState, T> work) {
    return chain.read(view -> view.state(block, work));
  }

  /** Lets all history grow old, and prunes it. */
  public void prune() {
    store.flush();
    clock.advance(KEEP_AGE.multipliedBy(2));
    store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
  }

  /** Loses what is not synced, and opens the store again under the same {@link Chain}. */
  public void failPower() {
    disk.powerFailure();
    try {
      transactions.abandon("power failure");
    } catch (StoreException expected) {
      // The files of the log went with the power, so it cannot close them.
    }
    logs.heal();
    open();
  }

  @Override
  public void close() {
    chain.close();
    transactions.close();
  }
}
