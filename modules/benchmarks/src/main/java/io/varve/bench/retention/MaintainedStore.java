package io.varve.bench.retention;

import io.varve.backpressure.WriteAdmission;
import io.varve.backpressure.WriteRules;
import io.varve.bench.measure.RunDirectory;
import io.varve.feed.ChangeFeed;
import io.varve.feed.FeedLimits;
import io.varve.jobs.CompactJob;
import io.varve.jobs.FlushJob;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.Job;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.jobs.PruneJob;
import io.varve.jobs.PruneThenCompactTask;
import io.varve.jobs.SpaceReclaimer;
import io.varve.jobs.WriteMonitor;
import io.varve.model.Revision;
import io.varve.model.history.Attribution;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageFile;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.store.DataDirectory;
import io.varve.store.StoreManager;
import io.varve.store.StoreOpener;
import io.varve.store.StoreSession;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.PageSnapshots;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TransactionSettings;
import io.varve.txn.WriteView;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.interactive.RegistrySettings;
import io.varve.txn.interactive.TransactionRegistry;
import io.varve.txn.options.TransactionOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A store in this process, with the service's jobs for flush, prune, compaction and admission. */
final class MaintainedStore implements AutoCloseable {
  private static final WriteRules RULES =
      new WriteRules(1L << 30, 0, 64, 256, 16L << 30, 64L << 30);
  private static final Duration JOB_INTERVAL = Duration.ofMinutes(1);
  private static final Duration MONITOR_INTERVAL = Duration.ofMillis(500);
  private static final Duration PRUNE_BUDGET = Duration.ofSeconds(5);
  private static final long FLUSH_MIN_BYTES = 4L << 20;

  private final ScheduledExecutorService flushes = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledExecutorService prunes = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledExecutorService monitors = Executors.newSingleThreadScheduledExecutor();
  private final WriteAdmission admission = new WriteAdmission();
  private final FlushSignal signal = new FlushSignal();
  private final Path directory;
  private final StoreManager stores;

  MaintainedStore(Path directory, RetentionPolicy retention) {
    this.directory = directory;
    DataDirectory.prepare(directory);
    StoreOpener opener =
        new StoreOpener(
            RocksDbSettings.defaults(DataDirectory.database(directory)),
            MvccSettings.defaults(directory).with(retention),
            InstantSource.system());
    stores =
        new StoreManager(
            opener::open, this::session, signal, StoreManager.ReopenSettings.DEFAULTS, () -> false);
    startJobs();
  }

  private StoreSession session(MvccStore store) {
    TransactionSettings settings = TransactionSettings.DEFAULTS;
    var manager =
        StoreTransactionManager.start(
            store, settings, System::nanoTime, admission, TransactionListener.NONE);
    var registry =
        new RegistrySettings(JOB_INTERVAL, 1 << 20, JOB_INTERVAL, 1, settings.commitTimeout());
    return new StoreSession(
        store,
        manager,
        new TransactionRegistry(store, manager, registry, new SecureRandom(), store.clock()),
        new IdempotentRequests(store, settings.commitTimeout()),
        new PageSnapshots(store, JOB_INTERVAL, 1, System::nanoTime),
        new ChangeFeed(
            store.commitReader(),
            FeedLimits.ofHeap(Runtime.getRuntime().maxMemory()),
            new SplittableRandom(1)),
        new byte[32]);
  }

  private void startJobs() {
    var flush = runner(new FlushJob(this::store, FLUSH_MIN_BYTES));
    var pruneJob = new PruneJob(this::store, PRUNE_BUDGET);
    var prune = runner(pruneJob);
    var compact = runner(new CompactJob(this::store));
    var reclaimer = new SpaceReclaimer(prunes, CompactJob.THREAD, flush, prune, pruneJob, compact);
    var monitor =
        new WriteMonitor(stores, admission, RULES, List.of(directory), reclaimer, System::nanoTime);
    LongSupplier freeBytes =
        () -> monitor.stats().reading().freeBytes() - monitor.stats().reserveBytes();
    repeat(flushes, flush::runIfDue, JOB_INTERVAL);
    repeat(
        prunes,
        new PruneThenCompactTask(
            this::store, freeBytes, pruneJob, prune, compact, prunes, CompactJob.THREAD),
        JOB_INTERVAL);
    repeat(monitors, runner(monitor)::runIfDue, MONITOR_INTERVAL);
    AtomicBoolean isQueued = new AtomicBoolean();
    signal.connect(
        () -> {
          if (!isQueued.getAndSet(true)) {
            flushes.execute(
                () -> {
                  isQueued.set(false);
                  flush.runNext();
                });
          }
        });
  }

  private static <R> JobRunner<R> runner(Job<R> job) {
    return new JobRunner<>(job, System::nanoTime, JobListener.NONE);
  }

  private static void repeat(ScheduledExecutorService thread, Runnable job, Duration pause) {
    var _ =
        thread.scheduleWithFixedDelay(
            job, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  MvccStore store() {
    return stores.store();
  }

  /** Commits the writes of {@code work} under the name of {@code author}. */
  Revision commit(String author, Consumer<WriteView> work) {
    return stores
        .transactions()
        .execute(
            TransactionOptions.DEFAULTS.attributedTo(new Attribution(author, null)),
            view -> {
              work.accept(view);
              return true;
            })
        .revision();
  }

  /** The disk space in use, and the estimate of history, in bytes. */
  record Sizes(long dbBytes, long metaBytes, long logBytes, long historyBytes) {}

  /** The size of the database includes files that a compaction is still writing. */
  Sizes sizes() throws IOException {
    long metaBytes = 0;
    for (StorageFile file : store().storage().files()) {
      StorageFile.Rows rows = file.rows();
      metaBytes += rows != null && rows.family() != ColumnFamily.VERSIONS ? file.bytes() : 0;
    }
    return new Sizes(
        RunDirectory.bytes(DataDirectory.database(directory)),
        metaBytes,
        store().status().logBytes(),
        store().retention().historyBytes());
  }

  /** Closes the store, and deletes it. */
  @Override
  public void close() throws IOException {
    signal.connect(() -> {});
    List.of(monitors, prunes, flushes).forEach(ScheduledExecutorService::close);
    stores.close();
    RunDirectory.delete(directory);
  }
}
