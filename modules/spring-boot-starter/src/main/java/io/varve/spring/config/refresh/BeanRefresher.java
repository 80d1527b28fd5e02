package io.varve.spring.config.refresh;

import java.util.List;
import java.util.Set;

/**
 * The part of a configuration refresh that depends on whether the application uses Spring Cloud.
 * Without it, there is no refresh scope, no refresh event, and no other code that refreshes.
 */
public class BeanRefresher {
  /** Runs {@code work} while no other refresh runs. */
  public void exclusively(Runnable work) {
    synchronized (this) {
      work.run();
    }
  }

  /**
   * Returns the names of the refresh-scoped beans, which {@link #refresh} discards so that they are
   * created again.
   */
  List<String> scopedBeans() {
    return List.of();
  }

  /** Announces the names of changed properties, and discards the scoped beans. */
  void refresh(Set<String> changed) {}

  /**
   * Registers a listener that is called when other code has refreshed the environment, before that
   * code refreshes any beans.
   */
  public void onOtherRefresh(Runnable listener) {}
}
