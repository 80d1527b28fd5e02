package io.varve.config;

import io.varve.backup.ContinuousBackup;
import io.varve.cluster.ClusterNode;
import io.varve.config.settings.BackupProperties;
import io.varve.health.AllocatorInfoContributor;
import io.varve.health.NodeHealth;
import io.varve.health.StorageHealthIndicator;
import io.varve.health.StoreHealthEndpoint;
import io.varve.health.WritesHealthIndicator;
import io.varve.jobs.CheckpointJob;
import io.varve.jobs.FlushJob;
import io.varve.jobs.PruneJob;
import io.varve.jobs.WriteMonitor;
import io.varve.security.AccessReloader;
import io.varve.storage.StorageService;
import io.varve.store.MvccTransactionManager;
import io.varve.store.StoreManager;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointProperties;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the health endpoint and its indicators. */
@Configuration(proxyBeanMethods = false)
final class HealthConfiguration {
  /** The timeout of a check, which is below Kubernetes' default probe timeout of one second. */
  private static final Duration CHECK_TIMEOUT = Duration.ofMillis(800);

  @Bean
  StoreHealthEndpoint storeHealthEndpoint(
      HealthContributorRegistry registry,
      HealthEndpointGroups groups,
      HealthEndpointProperties properties) {
    return new StoreHealthEndpoint(
        registry, groups, properties.getLogging().getSlowIndicatorThreshold());
  }

  @Bean
  StorageHealthIndicator storageHealthIndicator(
      StoreManager storeManager, MvccTransactionManager transactions, StorageService storage) {
    return new StorageHealthIndicator(storeManager, transactions, storage, CHECK_TIMEOUT);
  }

  @Bean
  AllocatorInfoContributor allocatorInfo() {
    return new AllocatorInfoContributor(Path.of("/proc/self/maps"));
  }

  @Bean
  WritesHealthIndicator writesHealthIndicator(StoreManager storeManager, WriteMonitor monitor) {
    return new WritesHealthIndicator(storeManager, monitor);
  }

  /** The name of this bean makes it the component {@code node} of the health endpoint. */
  @Bean
  NodeHealth nodeHealthIndicator(
      StoreManager storeManager,
      WritesHealthIndicator writes,
      FlushJob flush,
      PruneJob prune,
      CheckpointJob checkpoint,
      AccessReloader tokens,
      @Nullable ClusterNode cluster,
      @Nullable ContinuousBackup backup,
      BackupProperties backupSettings) {
    Map<String, Supplier<@Nullable String>> jobErrors =
        Map.of(
            flush.name(),
            () -> flush.stats().lastError(),
            prune.name(),
            () -> prune.stats().lastError(),
            checkpoint.name(),
            () -> checkpoint.stats().lastError(),
            "reload of the tokens",
            tokens::lastError);
    return new NodeHealth(
        storeManager, writes, jobErrors, cluster, backup, backupSettings.logInterval());
  }
}
