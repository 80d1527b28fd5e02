package io.varve.config;

import io.micrometer.core.instrument.MeterRegistry;
import io.varve.backpressure.WriteAdmission;
import io.varve.cluster.ClusterNode;
import io.varve.config.settings.ClusterProperties;
import io.varve.config.settings.EtcdProperties;
import io.varve.config.settings.LimitsProperties;
import io.varve.etcd.model.EtcdSettings;
import io.varve.etcd.node.Backend;
import io.varve.etcd.node.ClusterMember;
import io.varve.etcd.node.Node;
import io.varve.etcd.node.StandaloneNode;
import io.varve.etcd.server.EtcdService;
import io.varve.etcd.server.JsonGateway;
import io.varve.etcd.store.RowLayout;
import io.varve.etcd.store.RowRevertRule;
import io.varve.model.Key;
import io.varve.model.capacity.TableUsage;
import io.varve.model.history.TemporaryKeys;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccSettings;
import io.varve.runtime.MemoryBudget;
import io.varve.security.AuthenticationMode;
import io.varve.store.StoreManager;
import io.varve.web.auth.AuditLog;
import io.varve.web.etcd.EtcdAccess;
import io.varve.web.etcd.GatewayFilter;
import io.varve.web.etcd.ServiceBackend;
import io.varve.web.filter.RateLimitFilter;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Configures etcd's v3 API. This class is loaded only if that API is enabled. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.etcd.enabled")
@EnableConfigurationProperties(EtcdProperties.class)
@Import(EtcdLifecycle.class)
final class EtcdConfiguration {
  /** The etcd API's keys, which must share one retention. Created before the store opens. */
  @Bean
  OwnedRange etcdRange(EtcdProperties etcd, MvccSettings store) {
    if (store.durability().visibleBeforeDurable()) {
      throw new FailureAnalyzedException(
          ("The etcd API needs commits that are synced, but the durability is %s: a"
                  + " crash could lose revisions that clients have already seen.")
              .formatted(store.durability()),
          "Use the profile wal-on with varve.wal.sync=commit, or turn varve.etcd.enabled off.");
    }
    return OwnedRange.ofEtcd(Key.of(etcd.prefix()));
  }

  /** The rows that prune removes once they are superseded and keep-age has passed. */
  @Bean
  TemporaryKeys etcdTemporaryKeys(EtcdProperties etcd) {
    return RowLayout.temporaryRows(Key.of(etcd.prefix()));
  }

  /** Reserves the keys of the etcd API before the web server or a mirror can write them. */
  @Bean
  RowLayout etcdLayout(
      @Qualifier("etcdRange") OwnedRange range, LimitsProperties limits, WriteAdmission admission) {
    RowLayout layout = new RowLayout(range.prefix(), limits.keyBytesAsInt());
    admission.reserve(range.revertedBy(new RowRevertRule(layout)));
    return layout;
  }

  @Bean
  Node etcdNode(
      StoreManager stores, @Nullable ClusterNode node, ObjectProvider<ClusterProperties> cluster) {
    return node != null
        ? new ClusterMember(node, cluster.getObject().name(), cluster.getObject().electionTimeout())
        : new StandaloneNode(stores.latest().store().metadata().lineageId());
  }

  @Bean
  EtcdAccess etcdAccess(
      AuthenticationMode authentication, RowLayout layout, RateLimitFilter rates, AuditLog audit) {
    return new EtcdAccess(authentication, layout, rates, audit);
  }

  @Bean
  Backend etcdBackend(
      StoreManager stores,
      RowLayout layout,
      Node node,
      EtcdAccess access,
      Bulkheads bulkheads,
      WorkPools pools,
      ByteBudget budget,
      WriteAdmission admission) {

    return new ServiceBackend(
        stores,
        layout,
        node,
        access,
        new ServiceBackend.Limits(bulkheads, pools, budget),
        () -> admission.policy().isShortOfSpace());
  }

  @Bean
  EtcdService etcdService(
      Backend backend,
      EtcdProperties etcd,
      ServerProperties server,
      MemoryBudget memory,
      MeterRegistry registry) {
    var settings =
        new EtcdSettings(
            etcd.maxTxnOps(),
            Math.toIntExact(etcd.maxRequestBytes().toBytes()),
            etcd.progressNotifyInterval(),
            etcd.advertiseUrl(),
            Ssl.isEnabled(server.getSsl()),
            memory.heapBytes());
    return new EtcdService(backend, settings, registry);
  }

  @Bean
  TableUsage.Source etcdTables(EtcdService service) {
    return () -> {
      EtcdService.Usage now = service.usage();
      return List.of(
          new TableUsage("etcd_leases", now.leases(), now.maxLeases(), "the heap size"),
          new TableUsage(
              "etcd_watch_bytes", now.watchBytes(), now.maxWatchBytes(), "the heap size"));
    };
  }

  /** Creates the gateway filter, which {@code FilterConfiguration} finds by its bean name. */
  @Bean
  GatewayFilter etcdGatewayFilter(EtcdService service) {
    return new GatewayFilter(new JsonGateway(service));
  }
}
