package io.varve.config;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.clock.StoreClock;
import io.varve.config.settings.CheckpointProperties;
import io.varve.config.settings.TransactionProperties;
import io.varve.feed.FeedStats;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.ScrubJob;
import io.varve.jobs.WriteMonitor;
import io.varve.metrics.CachedStoreStats;
import io.varve.metrics.CommitLogMeters;
import io.varve.metrics.JobMeters;
import io.varve.metrics.MaintenanceMeters;
import io.varve.metrics.MirrorMeters;
import io.varve.metrics.ProcessMeters;
import io.varve.metrics.QueueMeters;
import io.varve.metrics.RevisionMeters;
import io.varve.metrics.RocksDbMeters;
import io.varve.metrics.SecurityMeters;
import io.varve.metrics.SlowTransactionLog;
import io.varve.metrics.StoreMeters;
import io.varve.metrics.TableMeters;
import io.varve.metrics.TransactionMeters;
import io.varve.metrics.TransactionRateWindow;
import io.varve.model.capacity.TableUsage;
import io.varve.runtime.MemoryBudget;
import io.varve.schedules.JobIntervals;
import io.varve.security.CertificateMonitor;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreManager;
import io.varve.txn.event.TransactionRates;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures the meters. */
@Configuration(proxyBeanMethods = false)
@Import({
  TransactionMeters.class,
  CachedStoreStats.class,
  StoreMeters.class,
  RocksDbMeters.class,
  MaintenanceMeters.class,
  MirrorMeters.class,
  QueueMeters.class,
  SecurityMeters.class,
  TableMeters.class
})
final class MetricsConfiguration {
  static final String SCHEDULER = "metricsScheduler";

  @Bean
  SlowTransactionLog slowTransactionLog() {
    return new SlowTransactionLog(TransactionProperties.SLOW_THRESHOLD, System::nanoTime);
  }

  @Bean
  CommitLogMeters meteredListener(FlushSignal signal, MeterRegistry registry) {
    return new CommitLogMeters(signal, registry);
  }

  /** Creates the meters of the jobs, each with its name and its interval. */
  @Bean
  JobMeters jobMeters(
      JobIntervals intervals,
      CheckpointProperties checkpoint,
      MeterRegistry registry,
      StoreClock clock) {
    Map<String, Duration> byJob =
        Map.ofEntries(
            Map.entry("flush", intervals.flush()),
            Map.entry("prune", intervals.prune()),
            Map.entry("expire", intervals.expire()),
            Map.entry("monitor", intervals.monitor()),
            Map.entry("checkpoint", checkpoint.interval()),
            Map.entry("scrub", ScrubJob.TICK),
            Map.entry("erase", Duration.ZERO), // it may rightly take hours, so it is never overdue
            Map.entry("compact", Duration.ZERO));
    return new JobMeters(byJob, registry, clock.system());
  }

  @Bean
  TransactionRateWindow recentTransactions(TransactionMeters meters) {
    return new TransactionRateWindow(meters, System::nanoTime);
  }

  @Bean
  Supplier<TransactionRates> transactionRates(TransactionRateWindow recent) {
    return recent::rates;
  }

  @Bean
  MeterBinder revisionMeters(
      StoreManager storeManager,
      WriteMonitor monitor,
      CachedStoreStats readings,
      StoreClock clock) {
    return new RevisionMeters(storeManager, monitor::lastStatus, readings, clock);
  }

  @Bean
  TableUsage.Source storeTables(StoreManager storeManager) {
    return () -> storeManager.latest().tables();
  }

  @Bean
  Supplier<FeedStats> feedStats(StoreManager storeManager) {
    return () -> storeManager.latest().feed().stats();
  }

  @Bean
  CertificateMonitor certificateMonitor(SslBundles bundles, SslProperties ssl) {
    return new CertificateMonitor(bundles, ssl.getBundle());
  }

  @Bean
  MeterBinder processMeters(
      MemoryBudget memory, StoreManager storeManager, CheckpointSettings settings) {
    return new ProcessMeters(
        settings.varveVersion(),
        RocksDbStorageService.engineVersion(),
        memory.parts(() -> storeManager.latest().store().cacheBytes()),
        memory.limitBytes());
  }

  @Bean(name = SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler metricsScheduler() {
    return JobsConfiguration.scheduler("varve-metrics-");
  }

  @Bean
  ApplicationRunner metricsTimer(
      TransactionRateWindow recent,
      CachedStoreStats readings,
      RocksDbMeters engine,
      CertificateMonitor certificates,
      TableMeters tables,
      QueueMeters queues,
      @Qualifier(SCHEDULER) ThreadPoolTaskScheduler scheduler) {
    return _ -> {
      var _ = scheduler.scheduleWithFixedDelay(engine::refresh, Duration.ofSeconds(1));
      var _ = scheduler.scheduleAtFixedRate(recent::tick, Duration.ofSeconds(1));
      var _ =
          scheduler.scheduleWithFixedDelay(readings::refreshCheckpoints, Duration.ofSeconds(10));
      var _ = scheduler.scheduleWithFixedDelay(readings::refreshRetention, Duration.ofSeconds(10));
      var _ = scheduler.scheduleWithFixedDelay(certificates::read, Duration.ofSeconds(10));
      var _ = scheduler.scheduleWithFixedDelay(tables::warnOfFullTables, Duration.ofSeconds(10));
      var _ = scheduler.scheduleWithFixedDelay(queues::refresh, Duration.ofSeconds(5));
    };
  }
}
