package io.varve.config;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.clock.StoreClock;
import io.varve.config.properties.CheckpointProperties;
import io.varve.config.properties.TransactionProperties;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.JobIntervals;
import io.varve.jobs.ScrubJob;
import io.varve.jobs.WriteMonitor;
import io.varve.metrics.CachedStoreStats;
import io.varve.metrics.CommitLogMeters;
import io.varve.metrics.JobMeters;
import io.varve.metrics.MaintenanceMeters;
import io.varve.metrics.MirrorMeters;
import io.varve.metrics.ProcessMeters;
import io.varve.metrics.RevisionMeters;
import io.varve.metrics.RocksDbMeters;
import io.varve.metrics.SlowTransactionLog;
import io.varve.metrics.StoreMeters;
import io.varve.metrics.TransactionMeters;
import io.varve.metrics.TransactionRateWindow;
import io.varve.process.MemoryBudget;
import io.varve.security.CertificateMonitor;
import io.varve.security.IssuerMonitor;
import io.varve.security.TokenReloader;
import io.varve.session.StoreManager;
import io.varve.session.checkpoint.CheckpointSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.event.TransactionRates;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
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
  MaintenanceMeters.class,
  MirrorMeters.class
})
final class MetricsConfiguration {
  static final String SCHEDULER = "metricsScheduler";
  private static final Duration RATES = Duration.ofSeconds(1);
  private static final Duration CHECKPOINTS = Duration.ofSeconds(10);
  private static final Duration CERTIFICATES = Duration.ofSeconds(10);
  private static final Duration KEYS = Duration.ofMinutes(1);

  @Bean
  SlowTransactionLog slowTransactionLog(TransactionProperties transactions) {
    return new SlowTransactionLog(transactions.slowThreshold(), System::nanoTime);
  }

  @Bean
  CommitLogMeters meteredListener(FlushSignal signal, MeterRegistry registry) {
    return new CommitLogMeters(signal, registry);
  }

  /** The keys of the map are the names of the jobs. */
  @Bean
  JobMeters jobMeters(
      JobIntervals intervals,
      CheckpointProperties checkpoint,
      MeterRegistry registry,
      StoreClock clock) {
    return new JobMeters(
        Map.of(
            "flush", intervals.flush(),
            "prune", intervals.prune(),
            "expire", intervals.expire(),
            "monitor", intervals.monitor(),
            "checkpoint", checkpoint.interval(),
            "scrub", ScrubJob.TICK,
            "compact", Duration.ZERO),
        registry,
        clock.system());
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
      StoreManager sessions, WriteMonitor watch, CachedStoreStats readings, StoreClock clock) {
    return new RevisionMeters(sessions, watch::lastStatus, readings, clock);
  }

  @Bean
  MeterBinder engineMeters(WriteMonitor watch) {
    return new RocksDbMeters(watch::lastStatus);
  }

  @Bean
  CertificateMonitor certificateWatch(SslBundles bundles, SslProperties ssl) {
    return new CertificateMonitor(bundles, ssl.getBundle());
  }

  @Bean
  MeterBinder accessMeters(
      TokenReloader tokens, IssuerMonitor issuers, CertificateMonitor certificates) {
    Map<String, BooleanSupplier> reloads =
        Map.of(
            "tokens", tokens::isFailing,
            "issuer_keys", issuers::isFailing,
            "certificates", certificates::isFailing);
    return registry -> {
      FunctionCounter.builder("varve.security.reload.failures", tokens, TokenReloader::failures)
          .description("Reloads of the token settings that failed")
          .register(registry);
      reloads.forEach(
          (type, isFailing) ->
              Gauge.builder("varve.security.reload.failing", () -> isFailing.getAsBoolean() ? 1 : 0)
                  .tag("type", type)
                  .description("1 if the last reload of this type failed")
                  .register(registry));
      Gauge.builder("varve.certificate.expiry.timestamp", certificates::firstExpirySeconds)
          .baseUnit("seconds")
          .description(
              "When the first certificate of a key in an SSL bundle expires; 0 if there is none")
          .register(registry);
    };
  }

  @Bean
  MeterBinder processMeters(MemoryBudget memory, CheckpointSettings settings) {
    return new ProcessMeters(
        new ProcessMeters.Versions(
            settings.varveVersion(),
            Runtime.version().toString(),
            RocksDbStorageService.engineVersion()),
        memory.parts(),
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
      CertificateMonitor certificates,
      @Qualifier(SCHEDULER) ThreadPoolTaskScheduler scheduler) {
    return _ -> {
      var _ = scheduler.scheduleAtFixedRate(recent::tick, RATES);
      var _ = scheduler.scheduleWithFixedDelay(readings::readCheckpoints, CHECKPOINTS);
      var _ = scheduler.scheduleWithFixedDelay(readings::readKeys, KEYS);
      var _ = scheduler.scheduleWithFixedDelay(certificates::read, CERTIFICATES);
    };
  }
}
