package io.varve.spring.config.refresh;

import java.util.List;
import java.util.Set;

/**
 * The part of a configuration refresh that depends on whether the application uses Spring Cloud.
 */
public interface BeanRefresher {
  /** Runs {@code work} while no other refresh runs. */
  void exclusively(Runnable work);

  /**
   * Returns the names of the refresh-scoped beans, which {@link #refresh} discards so that they are
   * created again.
   */
  List<String> scopedBeans();

  /** Announces the names of changed properties, and discards the scoped beans. */
  void refresh(Set<String> changed);

  /**
   * Registers a listener that is called when other code has refreshed the environment, before that
   * code refreshes any beans.
   */
  void onOtherRefresh(Runnable listener);
}
