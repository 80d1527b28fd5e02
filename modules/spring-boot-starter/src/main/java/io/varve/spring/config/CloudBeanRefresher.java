package io.varve.spring.config;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * The refresher for an application with Spring Cloud. Like {@code /actuator/refresh}, it publishes
 * the change event and discards the refresh-scoped beans. Unlike that endpoint, it does not read
 * the configuration again, so the beans get exactly the values that were validated.
 */
final class CloudBeanRefresher
    implements BeanRefresher, ApplicationListener<EnvironmentChangeEvent>, Ordered {
  private final ConfigurableApplicationContext context;
  private final ContextRefresher other;
  private final RefreshScope scope;
  private volatile Runnable listener = () -> {};

  /**
   * The change event that this class publishes. Spring Cloud's rebinder ignores this event, because
   * the source of the event is not the application context.
   */
  private static final class OwnEvent extends EnvironmentChangeEvent {
    private static final long serialVersionUID = 1L;

    OwnEvent(ConfigurableApplicationContext context, Set<String> changed) {
      super(context.getEnvironment(), changed);
    }
  }

  CloudBeanRefresher(
      ConfigurableApplicationContext context, ContextRefresher other, RefreshScope scope) {
    this.context = context;
    this.other = other;
    this.scope = scope;
  }

  @Override
  public void exclusively(Runnable work) {
    synchronized (other) { // ContextRefresher synchronizes on itself too
      work.run();
    }
  }

  @Override
  public List<String> scopedBeans() {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    return Arrays.stream(beans.getBeanDefinitionNames())
        .filter(
            name ->
                beans.getRegisteredScope(String.valueOf(beans.getBeanDefinition(name).getScope()))
                    instanceof RefreshScope)
        .toList();
  }

  @Override
  public void refresh(Set<String> changed) {
    context.publishEvent(new OwnEvent(context, changed));
    scope.refreshAll();
  }

  @Override
  public void onOtherRefresh(Runnable newListener) {
    listener = newListener;
  }

  @Override
  public void onApplicationEvent(EnvironmentChangeEvent event) {
    if (!(event instanceof OwnEvent)) {
      listener.run();
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
