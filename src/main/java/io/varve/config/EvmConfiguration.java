package io.varve.config;

import io.varve.backpressure.WriteAdmission;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.cluster.ClusterNode;
import io.varve.config.settings.DerivedLimits;
import io.varve.config.settings.EvmProperties;
import io.varve.evm.Chain;
import io.varve.evm.ChainException;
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
import io.varve.mvcc.MvccSettings;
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
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures the chain and its JSON-RPC. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.evm.enabled")
@EnableConfigurationProperties(EvmProperties.class)
@Import({EvmMeters.class, ChainGauges.class, RpcMeters.class})
final class EvmConfiguration {
  private static final Logger log = LoggerFactory.getLogger(EvmConfiguration.class);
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

  /** Starts the chain once the store is open, and stops it after the last request. */
  @Bean
  SmartLifecycle chainLifecycle(
      Chain chain,
      EvmProperties evm,
      @Qualifier("chainRange") OwnedRange range,
      MvccSettings settings,
      StoreManager stores) {
    return new OneTimeLifecycle(OneTimeLifecycle.Phase.FEATURES) {
      @Override
      void onStart() {
        RetentionCheck.requireUnsplit(range, settings, stores);
        startChain(chain, evm);
      }

      @Override
      void onStop() {
        chain.close();
      }
    };
  }

  private static void startChain(Chain chain, EvmProperties evm) {
    try {
      chain.start();
    } catch (ChainException e) {
      throw new FailureAnalyzedException(
          Objects.requireNonNull(e.getMessage()),
          "Use the settings that the chain was created with, or set varve.evm.chain to the name of"
              + " a new chain. Nothing was changed.",
          e);
    }
    log.info(
        "Chain {} with id {} and the rules of {} is at block {}; JSON-RPC at /v1/evm/{}{}",
        evm.chain(),
        evm.chainId(),
        evm.fork(),
        chain.headNumber(),
        evm.chain(),
        evm.port() == null ? "" : " and on port " + evm.port());
    if (evm.dev()) {
      log.warn(
          "Chain {} is a dev chain: the keys of its accounts are public, and every writer can"
              + " revert it. Keep nothing of value there.",
          evm.chain());
    }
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
  LeaderCheck chainLeaderCheck(@Nullable ClusterNode node) {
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
