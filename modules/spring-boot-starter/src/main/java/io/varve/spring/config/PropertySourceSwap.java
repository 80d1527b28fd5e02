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

/** Replaces a property source of a running application, unless its beans cannot take the change. */
final class PropertySourceSwap {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);

  private final ConfigurableApplicationContext context;
  private final BeanRefresher refresher;
  private final TrialBinder trial;
  private final PropertiesRebinder rebinder;

  PropertySourceSwap(ConfigurableApplicationContext context, BeanRefresher refresher) {
    this.context = context;
    this.refresher = refresher;
    this.trial = new TrialBinder(context);
    this.rebinder = new PropertiesRebinder(context, trial);
  }

  /**
   * Puts {@code next} in the place of the source with its name, and refreshes the beans. The caller
   * must exclude other refreshes.
   *
   * @return the names of the properties that have changed
   * @throws InvalidConfigurationException if the earlier source stays in force
   */
  Set<String> swap(PropertySource<?> next) throws InvalidConfigurationException {
    MutablePropertySources sources = context.getEnvironment().getPropertySources();
    ConfigurationChange change = ConfigurationChange.of(context.getEnvironment(), next);
    if (change.names().isEmpty()) {
      sources.replace(next.getName(), next);
      return change.names();
    }
    // A bean that another thread created during the swap would read some old and some new values.
    // So all of them are created before, and afterwards, when this thread can wait for that.
    List<String> scoped = refresher.scopedBeans().stream().filter(this::tryCreate).toList();
    List<ConfigurationPropertiesBean> affected = affectedBy(change);
    for (ConfigurationPropertiesBean bean : affected) {
      trial.check(bean, change);
    }
    for (String name : scoped) {
      trial.checkValues(name, change);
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

  /** Returns what puts the new levels in force. */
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
      return false; // it fails without the change, too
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
          "The last good properties are back, but beans may keep the rejected ones until a restart."
              + " "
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

  /** The message of the failure may quote a value, which may be a secret. */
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
        + " has the details at the level DEBUG.";
  }
}
