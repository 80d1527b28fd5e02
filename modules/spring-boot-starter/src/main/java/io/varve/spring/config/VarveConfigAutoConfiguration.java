package io.varve.spring.config;

import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter;
import io.varve.client.report.VarveReport;
import io.varve.spring.config.refresh.BeanRefresher;
import io.varve.spring.config.refresh.CloudBeanRefresher;
import io.varve.spring.config.refresh.RefreshScopePostProcessor;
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
      ObjectProvider<LiveConfiguration.SourceWrapper> wrapper,
      VarveConfigProperties properties) {
    return new LiveConfiguration(
        context,
        cloud.getIfAvailable(BeanRefresher::new),
        wrapper.getIfAvailable(() -> source -> source),
        properties.watch());
  }

  static final class OnImport implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return context.getBeanFactory() != null
          && context.getBeanFactory().containsSingleton(StartListener.BEAN_NAME);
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

  @ConditionalOnClass(EncryptablePropertySourceConverter.class)
  static final class JasyptConfiguration {
    @Bean
    LiveConfiguration.SourceWrapper varveSourceWrapper(
        ObjectProvider<EncryptablePropertySourceConverter> jasypt) {
      EncryptablePropertySourceConverter converter = jasypt.getIfUnique();
      return source -> converter == null ? source : converter.makeEncryptable(source);
    }
  }

  @ConditionalOnClass(InfoContributor.class)
  static final class InfoConfiguration {
    @Bean
    InfoContributor varveInfoContributor(LiveConfiguration configuration) {
      return info -> {
        VarveReport status = configuration.status();
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("revision", status.appliedRevision());
        details.put("following", configuration.isFollowing());
        details.put("instance", status.instance());
        if (status.state() == VarveReport.State.REJECTED) {
          details.put("rejectedRevision", status.revision());
          details.put("rejectedBecause", status.reason());
        } else if (status.reason() != null) {
          details.put(
              status.state() == VarveReport.State.RESTART ? "restartBecause" : "warning",
              status.reason());
        }
        info.withDetail("varve", Map.of("configuration", details));
      };
    }
  }
}
