package io.varve.spring.config.refresh;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;

/**
 * Binds each new instance of a refresh-scoped {@code @ConfigurationProperties} bean just before
 * Spring Boot does. {@link PropertiesBinder#bindAheadOfBoot} explains why.
 */
public final class RefreshScopePostProcessor implements BeanPostProcessor, PriorityOrdered {
  private final ConfigurableApplicationContext context;
  private final PropertiesBinder binder;

  public RefreshScopePostProcessor(ConfigurableApplicationContext context) {
    this.context = context;
    this.binder = new PropertiesBinder(context);
  }

  @Override
  public Object postProcessBeforeInitialization(Object instance, String name) {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    PropertiesBean bean =
        CloudBeanRefresher.isScoped(beans, name) ? PropertiesBean.of(beans, name) : null;
    if (bean != null && !bean.isValueObject()) {
      binder.bindAheadOfBoot(bean, instance, context.getEnvironment());
    }
    return instance;
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
