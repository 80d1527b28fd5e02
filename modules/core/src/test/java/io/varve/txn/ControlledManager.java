package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.log.WriteSet;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.file.LogDirectory;
import io.varve.log.segment.ControlledLogs;
import io.varve.memtable.MemTableLimits;
import io.varve.memtable.PreparedWrites;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.Provenance;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.idempotency.IdempotencyLimits;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.InMemoryStorageService;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction manager over a store in the heap, with clocks that stand until a test moves them.
 */
public final class ControlledManager implements AutoCloseable {
  public static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  public static final TransactionOptions SERIALIZABLE = TransactionOptions.DEFAULTS;
  public static final TransactionOptions SNAPSHOT = SERIALIZABLE.with(Isolation.SNAPSHOT);
  public static final TransactionOptions READ_ONLY = SERIALIZABLE.with(Isolation.READ_ONLY);

  private static final AtomicLong NEXT_ID = new AtomicLong();
  private static final long SEGMENT_BYTES = 64 << 10;

  final ControlledStorage storage;
  public final ControlledLogs log;
  public final MvccStore store;
  public final StoreTransactionManager transactions;
  public final AtomicLong clockMs = new AtomicLong(START.toEpochMilli());
  public final AtomicLong nanoTime = new AtomicLong();

  private ControlledManager(
      InMemoryStorageService.State state,
      LogDirectory logs,
      MvccSettings settings,
      TransactionSettings transactionSettings,
      MvccListener listener) {
    this.storage = new ControlledStorage(InMemoryStorageService.over(state));
    this.log = new ControlledLogs(logs);
    this.store =
        MvccStoreFactory.open(
            storage,
            settings.with(new CommitLogOptions(log, SEGMENT_BYTES)),
            () -> Instant.ofEpochMilli(clockMs.get()),
            StoreId.of(NEXT_ID.incrementAndGet()),
            listener);
    this.transactions = TestManager.start(store, transactionSettings, nanoTime::get);
  }

  /** What a test may want to be different. */
  public static final class Builder {
    private final InMemoryStorageService.State state;
    private LogDirectory logs;
    private MvccSettings settings;
    private TransactionSettings transactions = settings();
    private MvccListener listener = MvccListener.NONE;

    private Builder(Path directory, InMemoryStorageService.State state) {
      this.state = state;
      this.logs = new DiskLogDirectory(directory.resolve("log"));
      this.settings = MvccSettings.defaults(directory);
    }

    public Builder on(LogDirectory changed) {
      logs = changed;
      return this;
    }

    public Builder with(Durability durability) {
      settings = settings.with(durability);
      return this;
    }

    public Builder with(MemTableLimits limits) {
      settings = settings.with(limits);
      return this;
    }

    public Builder with(IdempotencyLimits limits) {
      settings = settings.with(limits);
      return this;
    }

    public Builder with(TransactionSettings changed) {
      transactions = changed;
      return this;
    }

    public Builder with(TransactionLimits limits) {
      transactions = TransactionFixture.withLimits(transactions, limits);
      return this;
    }

    Builder with(MvccListener changed) {
      listener = changed;
      return this;
    }

    /** How many revisions are reserved at a time. */
    Builder withRevisionBlock(long block) {
      settings = settings.withRevisionBlock(block);
      return this;
    }

    public ControlledManager start() {
      return new ControlledManager(state, logs, settings, transactions, listener);
    }
  }

  /** Timeouts that no passing test reaches, and a sync interval that never comes. */
  public static TransactionSettings settings() {
    return settings(Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofHours(1));
  }

  public static TransactionSettings settings(
      Duration stallTimeout, Duration commitTimeout, Duration syncInterval) {
    return new TransactionSettings(
        TransactionLimits.DEFAULTS,
        4,
        syncInterval,
        stallTimeout,
        commitTimeout,
        AdaptiveBatchSettings.DEFAULTS);
  }

  public static Builder in(Path directory) {
    return in(directory, new InMemoryStorageService.State());
  }

  public static Builder in(Path directory, InMemoryStorageService.State state) {
    return new Builder(directory, state);
  }

  public Transaction begin(TransactionOptions options) {
    return transactions.begin(options);
  }

  /** Commits a put of its own. */
  public Revision put(String key, String value) {
    return commit(view -> view.put(Key.of(key), Value.of(value)));
  }

  /** Commits a delete of its own. */
  Revision delete(String key) {
    return commit(view -> view.delete(Key.of(key)));
  }

  Revision commit(Consumer<WriteView> work) {
    return transactions
        .execute(
            SERIALIZABLE,
            view -> {
              work.accept(view);
              return true;
            })
        .revision();
  }

  /** The newest visible value of a key, or null. */
  public @Nullable String value(String key) {
    return transactions
        .read(ReadPoint.LATEST, view -> Optional.ofNullable(get(view, key)))
        .orElse(null);
  }

  public static @Nullable String get(ReadView view, String key) {
    Entry entry = view.get(Key.of(key));
    return entry == null ? null : entry.value().utf8();
  }

  /** The entries of a page as {@code key=value}. */
  static List<String> scan(ReadView view, KeyRange range, ScanOptions options) {
    return view.scan(range, options).entries().stream().map(ControlledManager::text).toList();
  }

  static String text(Entry entry) {
    return entry.key() + "=" + entry.value().utf8();
  }

  /** From {@code start}, inclusive, to {@code end}, exclusive. */
  static KeyRange range(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  /** Returns once {@code count} commits in all are ordered and handed to the log. */
  void awaitOrdered(long count) {
    await().until(() -> store.commits().lastOrdered() >= count);
    passCommitLock(); // whoever ordered the last one hands it to the log under this lock
  }

  private void passCommitLock() {
    PreparedWrites none = store.commits().prepare(WriteSet.NONE, List.of());
    try {
      assertThat(store.commits().commit(Provenance.NONE, none, () -> false, Duration.ofMinutes(1)))
          .isNull();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    transactions.close();
  }
}
