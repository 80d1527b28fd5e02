package io.varve.spring.config.refresh;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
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
    PropertiesBean bean =
        isRefreshScoped(name) ? PropertiesBean.of(context.getBeanFactory(), name) : null;
    if (bean != null && !bean.isValueObject()) {
      binder.bindAheadOfBoot(bean, instance, context.getEnvironment());
    }
    return instance;
  }

  private boolean isRefreshScoped(String name) {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    return beans.containsBeanDefinition(name)
        && beans.getRegisteredScope(String.valueOf(beans.getBeanDefinition(name).getScope()))
            instanceof RefreshScope;
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
