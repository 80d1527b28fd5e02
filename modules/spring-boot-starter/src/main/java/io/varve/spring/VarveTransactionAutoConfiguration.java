package io.varve.spring;

import io.varve.client.VarveClient;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AbstractTransactionManagementConfiguration;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Auto-configuration that creates a {@link VarveTemplate}. It also creates a {@link
 * VarveTransactionManager}, unless the application already has a transaction manager.
 */
// Spring Boot creates the transaction manager of a database only if no other manager exists. If
// Varve's manager were created first, the application would silently lose its database
// transactions.
@AutoConfiguration(
    after = VarveClientAutoConfiguration.class,
    afterName = {
      // Spring Boot 4
      "org.springframework.boot.data.neo4j.autoconfigure.DataNeo4jAutoConfiguration",
      "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
      "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
      "org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration",
      "org.springframework.boot.r2dbc.autoconfigure.R2dbcTransactionManagerAutoConfiguration",
      "org.springframework.boot.transaction.jta.autoconfigure.JtaAutoConfiguration",
      // Spring Boot 3.5
      "org.springframework.boot.autoconfigure.data.neo4j.Neo4jDataAutoConfiguration",
      "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
      "org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration",
      "org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration",
      "org.springframework.boot.autoconfigure.r2dbc.R2dbcTransactionManagerAutoConfiguration",
      "org.springframework.boot.autoconfigure.transaction.jta.JtaAutoConfiguration"
    },
    beforeName = {
      VarveTransactionAutoConfiguration.OF_BOOT_3,
      VarveTransactionAutoConfiguration.OF_BOOT_4
    })
@ConditionalOnSingleCandidate(VarveClient.class)
public final class VarveTransactionAutoConfiguration {
  static final String OF_BOOT_3 =
      "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration";
  static final String OF_BOOT_4 =
      "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration";

  @Bean
  @ConditionalOnMissingBean
  VarveTemplate varveTemplate(VarveClient client) {
    return new VarveTemplate(client);
  }

  @Bean
  @ConditionalOnMissingBean(value = TransactionManager.class, name = "varveTransactionManager")
  VarveTransactionManager varveTransactionManager(
      VarveClient client,
      Environment environment,
      ObjectProvider<TransactionExecutionListener> listeners) {
    VarveTransactionManager manager = new VarveTransactionManager(client);
    listeners.orderedStream().forEach(manager::addListener);
    Binder.get(environment).bindOrCreate("spring.transaction", Defaults.class).applyTo(manager);
    return manager;
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static Advisor varveRetryAdvisor() {
    return RetryInterceptor.advisor();
  }

  @Bean
  @ConditionalOnMissingClass({OF_BOOT_3, OF_BOOT_4})
  @ConditionalOnMissingBean(TransactionOperations.class)
  @ConditionalOnSingleCandidate(PlatformTransactionManager.class)
  TransactionTemplate transactionTemplate(PlatformTransactionManager manager) {
    return new TransactionTemplate(manager);
  }

  /**
   * The settings under {@code spring.transaction}. Spring Boot's own class for these settings is
   * not used, because that class differs between Spring Boot versions.
   */
  record Defaults(@DurationUnit(ChronoUnit.SECONDS) @Nullable Duration defaultTimeout) {
    void applyTo(VarveTransactionManager manager) {
      if (defaultTimeout != null) {
        manager.setDefaultTimeout(Math.toIntExact(defaultTimeout.toSeconds()));
      }
    }
  }

  /**
   * Enables {@code @Transactional} if Spring Boot does not. Spring Boot 4 enables the annotation in
   * a separate module, and the starter cannot depend on that module because the module breaks
   * Spring Boot 3.5.
   */
  @ConditionalOnMissingClass({OF_BOOT_3, OF_BOOT_4})
  @ConditionalOnMissingBean(AbstractTransactionManagementConfiguration.class)
  @EnableTransactionManagement
  static final class Annotations {}
}
