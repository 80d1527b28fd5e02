package io.varve.config;

import io.varve.storage.DelegatingStorageService;
import io.varve.storage.StorageService;
import io.varve.store.DelegatingTransactionManager;
import io.varve.store.StoreManager;
import io.varve.txn.MvccTransactionManager;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the beans through which other code uses the store, across restores (ADR 8). */
@Configuration(proxyBeanMethods = false)
final class DelegatingBeansConfiguration implements SmartInitializingSingleton {
  /*
   * The beans look StoreManager up at their first call. So injecting them does not open the store,
   * and a bean that the store depends on may inject them without a cycle. The lookup happens at the
   * end of the start at the latest: on a closed context, it would open the store a second time.
   */
  private final ObjectProvider<StoreManager> provider;
  private volatile @Nullable StoreManager storeManager;

  DelegatingBeansConfiguration(ObjectProvider<StoreManager> provider) {
    this.provider = provider;
  }

  @Bean
  MvccTransactionManager mvccTransactionManager() {
    return new DelegatingTransactionManager(() -> storeManager().transactions());
  }

  @Bean
  StorageService storageService() {
    return new DelegatingStorageService(() -> storeManager().store().storage());
  }

  @Override
  public void afterSingletonsInstantiated() {
    var _ = storeManager();
  }

  private StoreManager storeManager() {
    StoreManager found = storeManager;
    if (found == null) {
      found = provider.getObject();
      storeManager = found;
    }
    return found;
  }
}
