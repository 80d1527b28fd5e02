package io.varve.spring.config.refresh;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.LogFactory;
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
public final class CloudBeanRefresher extends BeanRefresher
    implements ApplicationListener<EnvironmentChangeEvent>, Ordered {
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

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

  public CloudBeanRefresher(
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
  List<String> scopedBeans() {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    return Arrays.stream(beans.getBeanDefinitionNames())
        .filter(name -> isScoped(beans, name))
        .toList();
  }

  static boolean isScoped(ConfigurableListableBeanFactory beans, String name) {
    return beans.containsBeanDefinition(name)
        && beans.getRegisteredScope(String.valueOf(beans.getBeanDefinition(name).getScope()))
            instanceof RefreshScope;
  }

  @Override
  void refresh(Set<String> changed) {
    runDetached(() -> context.publishEvent(new OwnEvent(context, changed)));
    runDetached(scope::refreshAll);
  }

  /**
   * Waits only briefly, so that the application cannot hold up the next change. The scope forgets
   * its beans at once, and then waits for their running calls before it destroys them.
   */
  private static void runDetached(Runnable work) {
    var task = new FutureTask<>(work, true);
    var thread = new Thread(task, "varve-refresh");
    thread.setDaemon(true);
    thread.start();
    try {
      task.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      LogFactory.getLog(Environments.LOGGER)
          .info(
              "A listener or a call of a refresh-scoped bean is still running, and is not waited"
                  + " for.");
    }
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
