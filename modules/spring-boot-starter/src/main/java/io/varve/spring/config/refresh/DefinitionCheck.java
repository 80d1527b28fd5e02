package io.varve.spring.config.refresh;

import java.util.function.Predicate;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.ClassUtils;

/**
 * Checks properties against the definitions of the beans that a start would have, after all
 * conditions and profiles. Creates no bean.
 */
public record DefinitionCheck(SpringApplication application) {
  /** Checks all beans. An application has started on {@code good}. */
  public void checkAll(ConfigurableEnvironment good, ConfigurableEnvironment next)
      throws InvalidConfigurationException {
    check(good, next, true);
  }

  /** Checks the beans that {@code next} adds. A running application checks its own beans better. */
  public void checkAdded(ConfigurableEnvironment good, ConfigurableEnvironment next)
      throws InvalidConfigurationException {
    check(good, next, false);
  }

  private void check(ConfigurableEnvironment good, ConfigurableEnvironment next, boolean isAll)
      throws InvalidConfigurationException {
    // Reading the definitions adds the sources of @PropertySource.
    ConfigurableEnvironment before = Environments.copy(good);
    ConfigurableEnvironment after = Environments.copy(next);
    try {
      ConfigurableListableBeanFactory known = definitions(before);
      Predicate<String> isAdded = name -> !known.containsBeanDefinition(name);
      var check = new BeanCheck(requireDefinitions(after), new PropertiesBinder(null));
      check.check(ConfigurationChange.of(before, after), isAll ? name -> true : isAdded);
      check.requirePlaceholders(after, isAdded);
    } catch (RuntimeException e) { // the new values are not the cause
      LogFactory.getLog(Environments.LOGGER)
          .warn(InvalidConfigurationException.of("The check of the configuration", e).reason());
    }
  }

  private ConfigurableListableBeanFactory requireDefinitions(ConfigurableEnvironment environment)
      throws InvalidConfigurationException {
    try {
      return definitions(environment);
    } catch (RuntimeException e) {
      throw InvalidConfigurationException.of("Reading the definitions of the beans", e);
    }
  }

  private ConfigurableListableBeanFactory definitions(ConfigurableEnvironment environment) {
    ClassLoader classes = application.getClassLoader();
    var beans = new DefaultListableBeanFactory();
    beans.setBeanClassLoader(classes);
    beans.setConversionService(environment.getConversionService());
    var reader = new AnnotatedBeanDefinitionReader(beans, environment);
    for (Object source : application.getAllSources()) {
      if (source instanceof Class<?> type) {
        reader.register(type);
      } else if (source instanceof String name && ClassUtils.isPresent(name, classes)) {
        reader.register(ClassUtils.resolveClassName(name, classes));
      }
    }
    var parser = new ConfigurationClassPostProcessor();
    parser.setEnvironment(environment);
    parser.setResourceLoader(new DefaultResourceLoader(classes));
    parser.setBeanClassLoader(classes);
    parser.processConfigBeanDefinitions(beans);
    return beans;
  }
}
