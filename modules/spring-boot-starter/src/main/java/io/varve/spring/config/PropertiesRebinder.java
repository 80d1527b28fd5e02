package io.varve.spring.config;

import java.util.List;
import java.util.Objects;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Applies changed properties to the singleton beans that have {@code @ConfigurationProperties}.
 *
 * <p>Spring Cloud's rebinder is not used, because it rebinds every bean and because its versions
 * behave differently. Version 4.3 keeps removed values, and version 5.0.5 also resets the values
 * that a {@code @Bean} method has set.
 */
final class PropertiesRebinder {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);

  private final ConfigurableApplicationContext context;
  private final PropertiesBinder binder;

  PropertiesRebinder(ConfigurableApplicationContext context, PropertiesBinder binder) {
    this.context = context;
    this.binder = binder;
  }

  /**
   * Returns whether a bean can be rebound in place. A closeable resource, such as a connection
   * pool, cannot be rebound, because it reads its settings only before it is opened.
   */
  boolean canRebind(ConfigurationPropertiesBean bean) {
    Object instance = Objects.requireNonNull(bean.getInstance());
    List<String> excluded =
        List.of(
            context
                .getEnvironment()
                .getProperty(
                    "spring.cloud.refresh.never-refreshable", String[].class, new String[0]));
    return bean.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT
        && !(instance instanceof AutoCloseable)
        && !excluded.contains(bean.getName())
        && !excluded.contains(AopUtils.getTargetClass(instance).getName());
  }

  /** Binds a bean again, and runs its destroy and init methods, as Spring Cloud does. */
  void rebind(ConfigurationPropertiesBean bean, ConfigurationChange change) {
    Object proxy = Objects.requireNonNull(bean.getInstance());
    Object target = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(proxy), proxy);
    context.getAutowireCapableBeanFactory().destroyBean(target);
    resetRemoved(bean, target, change);
    binder.bindAheadOfBoot(bean, target, change.after());
    context.getAutowireCapableBeanFactory().initializeBean(target, bean.getName());
  }

  private void resetRemoved(
      ConfigurationPropertiesBean bean, Object target, ConfigurationChange change) {
    List<ConfigurationPropertyName> removed = change.removedBelow(bean.getAnnotation().prefix());
    try {
      if (!removed.isEmpty()) {
        Object fresh = binder.bind(bean, change.after());
        removed.forEach(name -> RemovedProperties.reset(target, fresh, name));
      }
    } catch (BeansException | BindException e) {
      log.warn(
          "The bean "
              + bean.getName()
              + " may keep the values of the removed properties "
              + removed
              + " until a restart, because its defaults cannot be set. Annotate the bean with"
              + " @RefreshScope.");
    }
  }
}
