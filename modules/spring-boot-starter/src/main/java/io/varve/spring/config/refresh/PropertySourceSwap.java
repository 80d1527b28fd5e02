package io.varve.spring.config.refresh;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Replaces the property sources of a running application, unless its beans cannot accept the new
 * values, and knows what the application still has from its start. The caller must ensure that no
 * other refresh runs.
 */
public final class PropertySourceSwap {
  private static final Log log = LogFactory.getLog(Environments.LOGGER);

  /** Spring Boot uses its own properties once, even where their classes have setters. */
  private static final Pattern OF_SPRING_BOOT =
      Pattern.compile("(spring|server|management|logging(?!\\.level\\b)|debug$|trace$)(\\..*)?");

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}$]+)");

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final BeanRefresher refresher;
  private final BeanCheck check;
  private final ConfigurableEnvironment atStart;
  private final Set<ConfigurationPropertyName> readAtStart;

  /** The properties that a bean could not take back. */
  private final Set<ConfigurationPropertyName> stuck = new HashSet<>();

  /** The beans whose init methods may have kept something of the old properties. */
  private final Set<String> incomplete = new HashSet<>();

  public PropertySourceSwap(
      ConfigurableApplicationContext context, BeanRefresher refresher, StartupReads reads) {
    this.context = context;
    this.beans = context.getBeanFactory();
    this.refresher = refresher;
    this.check = new BeanCheck(beans, new PropertiesBinder(context));
    this.readAtStart = reads.finish(context.getEnvironment());
    this.atStart = Environments.copy(context.getEnvironment());
  }

  /** Returns the change that these sources would make, if it would not stop a start. */
  public ConfigurationChange check(List<PropertySource<?>> sources)
      throws InvalidConfigurationException {
    var change =
        ConfigurationChange.of(
            Environments.copy(context.getEnvironment()),
            Environments.copy(context.getEnvironment(), sources));
    if (!change.isEmpty()) {
      check.check(change, name -> true);
    }
    return change;
  }

  /** Applies a checked change. If a bean refuses the change, the previous sources are put back. */
  public void apply(ConfigurationChange change) throws InvalidConfigurationException {
    if (change.isEmpty()) {
      Environments.install(context.getEnvironment(), Environments.sourcesOf(change.after()));
      return;
    }
    // If another thread created a refresh-scoped bean during the swap, the bean could read a mix of
    // old and new values. This thread therefore creates all such beans before the swap, and again
    // after the swap.
    List<String> scoped = refresher.scopedBeans().stream().filter(this::tryCreate).toList();
    List<Rebinding> rebindings;
    try {
      rebindings = install(change);
    } catch (RuntimeException e) {
      Environments.install(context.getEnvironment(), Environments.sourcesOf(change.before()));
      throw refusal(e);
    }
    try {
      rebind(rebindings, change);
      scoped.forEach(context::getBean);
    } catch (RuntimeException e) {
      undo(change);
      throw refusal(e);
    }
    LogLevels.of(change.after()).apply(LogLevels.of(change.before()), context);
  }

  private static InvalidConfigurationException refusal(RuntimeException failure) {
    return InvalidConfigurationException.of(
        failure instanceof BeanCreationException creation
            ? "The bean " + creation.getBeanName()
            : "A bean",
        failure);
  }

  private boolean tryCreate(String beanName) {
    try {
      context.getBean(beanName);
      return true;
    } catch (BeansException e) {
      return false; // the bean fails even without the change
    }
  }

  /** Installs the sources, which init methods may read, and changes no bean yet. */
  private List<Rebinding> install(ConfigurationChange change) {
    Environments.install(context.getEnvironment(), Environments.sourcesOf(change.after()));
    return singletonsAffectedBy(change).stream()
        .filter(this::canRebind)
        .map(bean -> Rebinding.prepare(check.binder(), bean, context.getBean(bean.name()), change))
        .toList();
  }

  private boolean canRebind(PropertiesBean bean) {
    String setting = "spring.cloud.refresh.never-refreshable";
    List<String> excluded =
        List.of(context.getEnvironment().getProperty(setting, String[].class, new String[0]));
    return !bean.isValueObject()
        && !bean.isResource()
        && !excluded.contains(bean.name())
        && !excluded.contains(bean.type().getName());
  }

  private void rebind(List<Rebinding> rebindings, ConfigurationChange change) {
    for (Rebinding each : rebindings) {
      change.below(each.bean().prefix()).forEach(stuck::remove);
      stuck.addAll(each.apply());
      if (!each.isComplete()) {
        incomplete.add(each.bean().name());
      }
    }
    refresher.refresh(change.names());
  }

  private void undo(ConfigurationChange change) {
    try {
      rebind(install(change.reversed()), change);
    } catch (RuntimeException e) {
      stuck.addAll(change.below(""));
      log.error(
          "The last good properties were restored, but beans may keep the rejected values until a"
              + " restart. "
              + InvalidConfigurationException.of("A bean", e).reason());
    }
  }

  private List<PropertiesBean> singletonsAffectedBy(ConfigurationChange change) {
    return PropertiesBean.affectedBy(change, beans).stream()
        .filter(bean -> beans.containsSingleton(bean.name()))
        .toList();
  }

  /**
   * Returns the properties for which a part of the application may have another value than a new
   * start would give it.
   */
  public Set<String> needingRestart() {
    var sinceStart = ConfigurationChange.of(atStart, Environments.copy(context.getEnvironment()));
    Set<ConfigurationPropertyName> names = new HashSet<>(stuck);
    Set<ConfigurationPropertyName> injected = injectedIntoSingletons();
    sinceStart.below("").stream()
        .filter(name -> isReadAtStart(name) || injected.contains(name))
        .forEach(names::add);
    for (PropertiesBean bean : singletonsAffectedBy(sinceStart)) {
      if (!canRebind(bean)
          || bean.hasLifecycle()
          || incomplete.contains(bean.name())
          || isOfLibrary(bean)) {
        names.addAll(sinceStart.below(bean.prefix()));
        if (sinceStart.reorders(ConfigurationPropertyName.of(bean.prefix()))) {
          check.binder().mapsOf(bean, sinceStart.after()).stream()
              .filter(sinceStart::reorders)
              .forEach(names::add);
        }
      }
    }
    readAtStart.stream().filter(sinceStart::reorders).forEach(names::add);
    return names.stream().map(Object::toString).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Whether a start may have used a property, such as for a condition or as a part of a map. */
  public boolean isReadAtStart(ConfigurationPropertyName name) {
    return OF_SPRING_BOOT.matcher(name.toString()).matches()
        || IntStream.rangeClosed(1, name.getNumberOfElements())
            .mapToObj(name::chop)
            .anyMatch(readAtStart::contains);
  }

  /** Includes the lazy beans that were created after the start. */
  private Set<ConfigurationPropertyName> injectedIntoSingletons() {
    return Stream.of(beans.getBeanDefinitionNames())
        .filter(beans::containsSingleton)
        .flatMap(name -> check.valuesOf(name).stream())
        .flatMap(target -> PLACEHOLDER.matcher(BeanCheck.textOf(target)).results())
        .map(found -> EffectiveProperties.nameOf(found.group(1)))
        .collect(Collectors.toSet());
  }

  /** A library builds its objects from its properties once. */
  private boolean isOfLibrary(PropertiesBean bean) {
    return AutoConfigurationPackages.has(beans)
        && AutoConfigurationPackages.get(beans).stream()
            .noneMatch(bean.type().getName()::startsWith);
  }
}
