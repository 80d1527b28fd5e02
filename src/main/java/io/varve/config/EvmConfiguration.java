package io.varve.config;

import io.varve.admission.WriteAdmission;
import io.varve.evm.Chain;
import io.varve.evm.ChainListener;
import io.varve.evm.ChainSettings;
import io.varve.evm.rpc.JsonRpc;
import io.varve.evm.rpc.RpcListener;
import io.varve.session.StoreSessions;
import io.varve.web.evm.EvmPools;
import io.varve.web.evm.EvmPortFactory;
import io.varve.web.limits.Admission;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.info.BuildProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Configures the chain and its JSON-RPC. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.evm.enabled")
@EnableConfigurationProperties(EvmProperties.class)
@Import(ChainLifecycle.class)
final class EvmConfiguration {
  @Bean
  ChainSettings chainSettings(EvmProperties evm, MemoryBudget memory) {
    memory.checkPartOfHeap("varve.evm.mempool.max-bytes", evm.mempool().maxBytes());
    memory.checkPartOfHeap("varve.evm.rpc.max-answer-bytes", evm.rpc().maxAnswerBytes());
    int processors = Runtime.getRuntime().availableProcessors();
    return evm.toSettings(new ContractMemory(memory.heapBytes()).blockThreads(evm, processors));
  }

  @Bean
  EvmPools evmPools(
      EvmProperties evm,
      MemoryBudget memory,
      WebLimits limits,
      Admission admission,
      WorkPools shared) {
    int callThreads =
        new ContractMemory(memory.heapBytes()).callThreads(evm, limits.pools().work());
    return new EvmPools(callThreads, limits, admission, shared);
  }

  /** Reserves the keys of the chain, before the web server or a follower can write. */
  @Bean
  Chain chain(
      EvmProperties evm,
      ChainSettings settings,
      StoreSessions sessions,
      WriteAdmission admission,
      InstantSource clock,
      ObjectProvider<ChainListener> listener) {
    if (!evm.directWrites()) {
      admission.reserve(settings.prefix());
    }
    return new Chain(
        settings, sessions::transactions, clock, listener.getIfAvailable(() -> ChainListener.NONE));
  }

  @Bean
  JsonRpc jsonRpc(
      EvmProperties evm,
      Chain chain,
      ObjectProvider<BuildProperties> build,
      ObjectProvider<RpcListener> listener) {
    String version =
        Optional.ofNullable(build.getIfAvailable())
            .map(BuildProperties::getVersion)
            .orElse("unknown");
    return JsonRpc.of(
        chain,
        evm.rpc().toLimits(),
        version,
        System::nanoTime,
        new SecureRandom(),
        listener.getIfAvailable(() -> RpcListener.NONE));
  }

  @Bean
  EvmPortFactory evmPortFactory(EvmProperties evm) {
    return new EvmPortFactory(evm.port(), evm.chain());
  }
}
