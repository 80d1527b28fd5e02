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
 * Publishes the event and discards the beans as Spring Cloud's {@code /actuator/refresh} does, but
 * reads no configuration. So the beans get the values that were checked.
 */
final class CloudBeanRefresher
    implements BeanRefresher, ApplicationListener<EnvironmentChangeEvent>, Ordered {
  private final ConfigurableApplicationContext context;
  private final ContextRefresher other;
  private final RefreshScope scope;
  private volatile Runnable listener = () -> {};

  /** Its source is not the context, so Spring Cloud's rebinder ignores it. */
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
    synchronized (other) { // its own methods are synchronized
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
