package io.varve.spring.config;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Replaces a property source of a running application, unless the application's beans cannot accept
 * the new values.
 */
final class PropertySourceSwap {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);

  private final ConfigurableApplicationContext context;
  private final BeanRefresher refresher;
  private final PropertiesBinder binder;
  private final PropertiesRebinder rebinder;

  PropertySourceSwap(ConfigurableApplicationContext context, BeanRefresher refresher) {
    this.context = context;
    this.refresher = refresher;
    this.binder = new PropertiesBinder(context);
    this.rebinder = new PropertiesRebinder(context, binder);
  }

  /**
   * Replaces the property source that has the same name as {@code next}, and refreshes the beans.
   * The caller must ensure that no other refresh runs.
   *
   * @return the names of the properties that have changed
   * @throws InvalidConfigurationException if the new values are rejected, in which case the
   *     previous source stays in effect
   */
  Set<String> swap(PropertySource<?> next) throws InvalidConfigurationException {
    MutablePropertySources sources = context.getEnvironment().getPropertySources();
    ConfigurationChange change = ConfigurationChange.of(context.getEnvironment(), next);
    if (change.names().isEmpty()) {
      sources.replace(next.getName(), next);
      return change.names();
    }
    // If another thread created a refresh-scoped bean during the swap, the bean could read a mix of
    // old and new values. This thread therefore creates all such beans before the swap, and again
    // after the swap.
    List<String> scoped = refresher.scopedBeans().stream().filter(this::tryCreate).toList();
    List<ConfigurationPropertiesBean> affected = affectedBy(change);
    for (ConfigurationPropertiesBean bean : affected) {
      binder.check(bean, change);
    }
    for (String name : scoped) {
      binder.checkValues(name, change);
    }
    Runnable setLogLevels = checkLogLevels(change);
    PropertySource<?> previous = Objects.requireNonNull(sources.get(next.getName()));
    try {
      install(next, change, affected);
      scoped.forEach(context::getBean);
    } catch (RuntimeException e) {
      undo(previous, change, affected);
      throw new InvalidConfigurationException(explain(e));
    }
    setLogLevels.run();
    affected.stream()
        .filter(bean -> isSingleton(bean) && !rebinder.canRebind(bean))
        .forEach(PropertySourceSwap::warnOfOldValues);
    return change.names();
  }

  /** Validates the new log levels, and returns the action that applies them. */
  private Runnable checkLogLevels(ConfigurationChange change) throws InvalidConfigurationException {
    LogLevels before = LogLevels.of(change.before());
    LogLevels after = LogLevels.of(change.after());
    return () -> after.apply(before, context);
  }

  private boolean tryCreate(String beanName) {
    try {
      context.getBean(beanName);
      return true;
    } catch (BeansException e) {
      return false; // the bean fails even without the change
    }
  }

  private List<ConfigurationPropertiesBean> affectedBy(ConfigurationChange change) {
    return ConfigurationPropertiesBean.getAll(context).values().stream()
        .filter(bean -> !context.containsBean(ScopedProxyUtils.getTargetBeanName(bean.getName())))
        .filter(bean -> change.touches(bean.getAnnotation().prefix()))
        .toList();
  }

  private void install(
      PropertySource<?> source,
      ConfigurationChange change,
      List<ConfigurationPropertiesBean> affected) {
    context.getEnvironment().getPropertySources().replace(source.getName(), source);
    affected.stream()
        .filter(bean -> isSingleton(bean) && rebinder.canRebind(bean))
        .forEach(bean -> rebinder.rebind(bean, change));
    refresher.refresh(change.names());
  }

  private void undo(
      PropertySource<?> previous,
      ConfigurationChange change,
      List<ConfigurationPropertiesBean> affected) {
    try {
      install(previous, change.reversed(), affected);
    } catch (RuntimeException e) {
      log.error(
          "The last good properties were restored, but beans may keep the rejected"
              + " values until a restart. "
              + explain(e));
    }
  }

  private boolean isSingleton(ConfigurationPropertiesBean bean) {
    return context.isSingleton(bean.getName());
  }

  private static void warnOfOldValues(ConfigurationPropertiesBean bean) {
    log.warn(
        "The properties "
            + bean.getAnnotation().prefix()
            + " have changed, but the bean "
            + bean.getName()
            + " keeps its values until a restart. To follow changes, a bean needs setters or"
            + " @RefreshScope.");
  }

  /**
   * Describes a failure without quoting its message, because the message may contain a secret
   * value.
   */
  private static String explain(RuntimeException failure) {
    log.debug("A bean has refused the configuration.", failure);
    String who =
        failure instanceof BeanCreationException creation
            ? "The bean " + creation.getBeanName()
            : "A bean";
    return who
        + " has failed with "
        + NestedExceptionUtils.getMostSpecificCause(failure).getClass().getName()
        + ". The logger "
        + LiveConfiguration.class.getName()
        + " logs the details at level DEBUG.";
  }
}
