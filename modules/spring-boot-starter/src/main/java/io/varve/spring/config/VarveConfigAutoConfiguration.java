package io.varve.spring.config;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Auto-configuration that keeps the properties imported with {@code
 * spring.config.import=varve:PREFIX} up to date while the application runs. It also shows the
 * revision of these properties in {@code /actuator/info}.
 */
@AutoConfiguration(afterName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
@Conditional(VarveConfigAutoConfiguration.OnImport.class)
@EnableConfigurationProperties(VarveConfigProperties.class)
public final class VarveConfigAutoConfiguration {
  @Bean
  LiveConfiguration varveLiveConfiguration(
      ConfigurableApplicationContext context,
      ObjectProvider<BeanRefresher> cloud,
      VarveConfigProperties properties) {
    return new LiveConfiguration(
        context, cloud.getIfAvailable(LockOnlyRefresher::new), properties.watch());
  }

  static final class OnImport implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return context.getEnvironment() instanceof ConfigurableEnvironment environment
          && !ImportedPropertySource.allOf(environment).isEmpty();
    }
  }

  @ConditionalOnClass(ContextRefresher.class)
  @ConditionalOnBean({ContextRefresher.class, RefreshScope.class})
  static final class CloudConfiguration {
    @Bean
    CloudBeanRefresher varveBeanRefresher(
        ConfigurableApplicationContext context, ContextRefresher refresher, RefreshScope scope) {
      return new CloudBeanRefresher(context, refresher, scope);
    }

    @Bean
    static RefreshScopePostProcessor varveRefreshScopePostProcessor(
        ConfigurableApplicationContext context) {
      return new RefreshScopePostProcessor(context);
    }
  }

  @ConditionalOnClass(InfoContributor.class)
  static final class InfoConfiguration {
    @Bean
    InfoContributor varveInfoContributor(LiveConfiguration configuration) {
      return info -> {
        LiveConfiguration.Status status = configuration.status();
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("revision", status.revision());
        details.put("following", configuration.isFollowing());
        LiveConfiguration.Rejection rejection = status.rejection();
        if (rejection != null) {
          details.put("rejectedRevision", rejection.revision());
          details.put("rejectedBecause", rejection.reason());
        }
        info.withDetail("varve", Map.of("configuration", details));
      };
    }
  }
}
