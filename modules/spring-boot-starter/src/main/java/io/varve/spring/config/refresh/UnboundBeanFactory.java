package io.varve.spring.config.refresh;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.annotation.AutowiredAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;

/**
 * Creates a second instance of a bean through the same constructor or {@code @Bean} method as the
 * application, but neither binds nor initializes the instance. The instance therefore has the
 * bean's default values.
 */
@SuppressWarnings("serial") // never serialized
final class UnboundBeanFactory extends DefaultListableBeanFactory {
  private UnboundBeanFactory(ConfigurableListableBeanFactory application) {
    super(application);
  }

  /**
   * Creates an unbound instance of a bean. Throws {@link BeansException} if the instance cannot be
   * created.
   */
  static Object create(ConfigurableApplicationContext context, String beanName) {
    ConfigurableListableBeanFactory application = context.getBeanFactory();
    var factory = new UnboundBeanFactory(application);
    factory.setBeanClassLoader(application.getBeanClassLoader());
    factory.setBeanExpressionResolver(application.getBeanExpressionResolver());
    factory.setConversionService(application.getConversionService());
    factory.setAutowireCandidateResolver(new ContextAnnotationAutowireCandidateResolver());
    factory.addEmbeddedValueResolver(application::resolveEmbeddedValue);
    factory.registerResolvableDependency(ApplicationContext.class, context);
    var injection = new AutowiredAnnotationBeanPostProcessor();
    injection.setBeanFactory(factory);
    factory.addBeanPostProcessor(injection);
    RootBeanDefinition definition =
        ((RootBeanDefinition) application.getMergedBeanDefinition(beanName)).cloneBeanDefinition();
    definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
    factory.registerBeanDefinition(beanName, definition);
    return factory.getBean(beanName);
  }

  @Override
  protected Object initializeBean(
      String beanName, Object bean, @Nullable RootBeanDefinition definition) {
    return bean;
  }
}
