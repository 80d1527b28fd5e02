package io.varve.spring.config;

import java.util.List;
import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;

/** Brings changed properties from the environment into beans. */
interface BeanRefresher {
  /** Runs {@code work} while no other refresh runs. */
  void exclusively(Runnable work);

  /** Returns the names of the beans that {@link #refresh} discards, to be created anew. */
  List<String> scopedBeans();

  /**
   * Binds the beans again.
   *
   * @param changed the names of the changed properties
   * @param affected the mutable singletons that have one of those properties
   */
  void refresh(Set<String> changed, List<ConfigurationPropertiesBean> affected);

  /** Calls {@code listener} when others refresh the environment, before they refresh beans. */
  void onOtherRefresh(Runnable listener);
}
