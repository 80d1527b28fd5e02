package io.varve.spring.config.refresh;

import java.util.List;
import java.util.Set;

/**
 * The refresher for an application without Spring Cloud. It only keeps refreshes from overlapping,
 * because such an application has no refresh scope and no refresh events.
 */
public final class LockOnlyRefresher implements BeanRefresher {

  @Override
  public synchronized void exclusively(Runnable work) {
    work.run();
  }

  @Override
  public List<String> scopedBeans() {
    return List.of();
  }

  @Override
  public void refresh(Set<String> changed) {
    // The event and the scope belong to Spring Cloud.
  }

  @Override
  public void onOtherRefresh(Runnable listener) {
    // Only Spring Cloud refreshes the environment.
  }
}
