package io.varve.config;

import io.varve.backpressure.WriteAdmission;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.cluster.ClusterNode;
import io.varve.config.settings.DerivedLimits;
import io.varve.config.settings.EvmProperties;
import io.varve.evm.Chain;
import io.varve.evm.ChainListener;
import io.varve.evm.ChainSettings;
import io.varve.evm.methods.EthereumMethods;
import io.varve.evm.methods.FilterRegistry;
import io.varve.evm.rpc.JsonRpc;
import io.varve.evm.rpc.RpcLimits;
import io.varve.evm.rpc.RpcListener;
import io.varve.evm.rpc.RpcMethod;
import io.varve.metrics.ChainGauges;
import io.varve.metrics.EvmMeters;
import io.varve.metrics.RpcMeters;
import io.varve.model.ownership.OwnedRange;
import io.varve.store.StoreManager;
import io.varve.web.evm.EvmPools;
import io.varve.web.evm.EvmPortFactory;
import io.varve.web.evm.LeaderCheck;
import io.varve.web.filter.LocalPagesPath;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures the chain and its JSON-RPC. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.evm.enabled")
@EnableConfigurationProperties(EvmProperties.class)
@Import({ChainLifecycle.class, EvmMeters.class, ChainGauges.class, RpcMeters.class})
final class EvmConfiguration {
  private static final Duration READINGS_INTERVAL = Duration.ofSeconds(1);

  @Bean
  ChainSettings chainSettings(EvmProperties evm, DerivedLimits derived) {
    return evm.toSettings(derived, Runtime.getRuntime().availableProcessors());
  }

  @Bean
  RpcLimits rpcLimits(DerivedLimits derived) {
    return EvmProperties.rpcLimits(derived);
  }

  @Bean
  EvmPools evmPools(
      EvmProperties evm,
      DerivedLimits derived,
      WebLimits limits,
      Bulkheads admission,
      WorkPools shared) {
    int callThreads = evm.toMemoryBudget(derived).callThreads(limits.pools().work());
    return new EvmPools(callThreads, limits, admission, shared);
  }

  /** The keys of the chain, which must all have the same retention. */
  @Bean
  OwnedRange chainRange(ChainSettings settings) {
    return OwnedRange.ofChain(settings.prefix());
  }

  /** Reserves the keys of the chain, before the web server or a mirror can write. */
  @Bean
  Chain chain(
      EvmProperties evm,
      ChainSettings settings,
      @Qualifier("chainRange") OwnedRange range,
      StoreManager storeManager,
      WriteAdmission admission,
      InstantSource clock,
      ChainListener listener) {
    if (!evm.directWrites()) {
      admission.reserve(range);
    }
    return new Chain(settings, storeManager::transactions, clock, listener);
  }

  @Bean
  FilterRegistry evmFilters(RpcLimits limits) {
    return new FilterRegistry(limits, System::nanoTime, new SecureRandom());
  }

  @Bean
  JsonRpc jsonRpc(
      EvmProperties evm,
      Chain chain,
      RpcLimits limits,
      FilterRegistry filters,
      CheckpointSettings settings,
      RpcListener listener) {
    List<RpcMethod> methods =
        EthereumMethods.of(
            chain, limits, evm.clientName() + "/" + settings.varveVersion(), filters);
    return new JsonRpc(methods, limits, System::nanoTime, listener);
  }

  @Bean
  LeaderCheck chainLeaderCheck(ObjectProvider<ClusterNode> cluster) {
    ClusterNode node = cluster.getIfAvailable();
    return node == null ? LeaderCheck.STANDALONE : node::awaitCurrentAsLeader;
  }

  /** Allows web pages that are served from this machine to call a dev chain. */
  @Bean
  @ConditionalOnBooleanProperty("varve.evm.dev")
  LocalPagesPath devChainPath(EvmProperties evm) {
    return new LocalPagesPath("/v1/evm/" + evm.chain());
  }

  @Bean
  EvmPortFactory evmPortFactory(EvmProperties evm) {
    return new EvmPortFactory(evm.port(), evm.chain());
  }

  @Bean
  ApplicationRunner evmReadingsTimer(
      ChainGauges readings,
      @Qualifier(MetricsConfiguration.SCHEDULER) ThreadPoolTaskScheduler scheduler) {
    return _ -> {
      var _ = scheduler.scheduleWithFixedDelay(readings::refresh, READINGS_INTERVAL);
    };
  }
}
