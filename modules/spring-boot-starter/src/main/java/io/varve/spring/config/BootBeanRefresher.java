package io.varve.spring.config;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;

/** Refreshes {@code @ConfigurationProperties} in an application without Spring Cloud. */
final class BootBeanRefresher implements BeanRefresher {
  private final ConfigurableApplicationContext context;

  BootBeanRefresher(ConfigurableApplicationContext context) {
    this.context = context;
  }

  @Override
  public synchronized void exclusively(Runnable work) {
    work.run();
  }

  @Override
  public List<String> scopedBeans() {
    return List.of();
  }

  @Override
  public void refresh(Set<String> changed, List<ConfigurationPropertiesBean> affected) {
    for (ConfigurationPropertiesBean bean : affected) {
      context
          .getBean(ConfigurationPropertiesBindingPostProcessor.class)
          .postProcessBeforeInitialization(
              Objects.requireNonNull(bean.getInstance()), bean.getName());
    }
  }

  @Override
  public void onOtherRefresh(Runnable listener) {
    // Only Spring Cloud refreshes the environment.
  }
}
