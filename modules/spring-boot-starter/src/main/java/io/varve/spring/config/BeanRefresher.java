package io.varve.spring.config;

import java.util.List;
import java.util.Set;

/** What Spring Cloud adds to a change of properties, if the application has Spring Cloud. */
interface BeanRefresher {
  /** Runs {@code work} while no other refresh runs. */
  void exclusively(Runnable work);

  /** Returns the names of the beans that {@link #refresh} discards, to be created anew. */
  List<String> scopedBeans();

  /** Announces the names of changed properties, and discards the scoped beans. */
  void refresh(Set<String> changed);

  /** Calls {@code listener} when others refresh the environment, before they refresh beans. */
  void onOtherRefresh(Runnable listener);
}
