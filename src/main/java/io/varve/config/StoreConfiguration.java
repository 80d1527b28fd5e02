package io.varve.config;

import io.varve.backpressure.WriteAdmission;
import io.varve.config.settings.BackupProperties;
import io.varve.config.settings.LogProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.jobs.FlushJob;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.PruneJob;
import io.varve.metrics.CommitLogMeters;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.schema.ServerFeatures;
import io.varve.runtime.MemoryBudget;
import io.varve.schedules.JobSchedules;
import io.varve.security.AccessRules;
import io.varve.storage.DelegatingStorageService;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.store.MvccTransactionManager;
import io.varve.store.ServerOnly;
import io.varve.store.SessionFactory;
import io.varve.store.SessionScope;
import io.varve.store.SessionTransactionManager;
import io.varve.store.StoreManager;
import io.varve.store.StoreManager.ReopenSettings;
import io.varve.store.StoreOpener;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.util.function.SingletonSupplier;

/**
 * Wires the store: RocksDB behind {@link StorageService}, the {@link MvccTransactionManager} that
 * the data API calls, and the jobs that the {@code @Scheduled} methods of {@link JobSchedules} run.
 * The profiles {@code wal-on} and {@code wal-off} of {@code application.yml} set the durability and
 * the flush thresholds.
 */
@Configuration(proxyBeanMethods = false)
@Import({FlushSignal.class, WriteAdmission.class, StoreLifecycle.class})
final class StoreConfiguration {
  @Bean
  StorageService storageService(SessionScope scope) {
    return new DelegatingStorageService(scope::storage);
  }

  @Bean
  MvccTransactionManager mvccTransactionManager(SessionScope scope) {
    return new SessionTransactionManager(scope);
  }

  @Bean
  FlushJob flushJob(StoreManager storeManager, StoreProperties store) {
    return new FlushJob(storeManager::store, store.flush().minBytes().toBytes());
  }

  @Bean
  PruneJob pruneJob(StoreManager storeManager) {
    return new PruneJob(storeManager::store, PruneJob.BUDGET);
  }

  /**
   * Keeps each request on one store. The scope looks the store manager up at its first call, so
   * that even a bean on which the store depends may inject the storage and the transaction manager.
   */
  @Bean
  SessionScope sessionScope(ObjectProvider<StoreManager> storeManager) {
    return new SessionScope(SingletonSupplier.of(storeManager::getObject));
  }

  /**
   * Opens RocksDB and the commit log, and recovers the store. The manager opens the store again
   * after a failure or a restore, and {@link StoreLifecycle} closes the store.
   */
  @Bean(destroyMethod = "")
  StoreManager storeManager(
      StoreOpener opener,
      DirectoryPreparation preparation,
      SessionFactory sessions,
      CommitLogMeters events,
      ReopenSettings reopen,
      StoreProperties store,
      LogProperties log,
      Consumer<MvccStore> featureRecorder) {
    preparation.run(opener);
    return opener.start(sessions, events, reopen, log.directory(store.dataDir()), featureRecorder);
  }

  /** Refuses invalid settings before anything touches the data directory. */
  @Bean
  StoreOpener storeOpener(
      RocksDbSettings engine,
      MvccSettings settings,
      InstantSource clock,
      MemoryBudget memory,
      AccessRules access,
      ObjectProvider<OwnedRange> owned) {
    access.check();
    memory.check();
    owned.forEach(range -> RetentionCheck.requireUnsplit(range, settings.history().retention()));
    return new StoreOpener(engine, settings, clock);
  }

  /** Records the features of this server in each store that it opens. */
  @Bean
  Consumer<MvccStore> featureRecorder(
      StoreProperties store, BackupProperties backup, ObjectProvider<OwnedRange> owned) {
    List<String> features =
        Stream.concat(
                owned.stream().map(OwnedRange::owner),
                Stream.ofNullable(backup.isEnabled() ? ServerFeatures.BACKUP : null))
            .toList();
    return opened -> ServerOnly.record(opened, store.dataDir(), features);
  }
}
