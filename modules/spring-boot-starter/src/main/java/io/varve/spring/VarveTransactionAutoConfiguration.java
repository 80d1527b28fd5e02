package io.varve.spring;

import io.varve.client.VarveClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizers;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.TransactionManager;

/**
 * Creates a {@link VarveTemplate} and, unless the application has a transaction manager, a {@link
 * VarveTransactionManager}.
 */
// The managers of databases back off from any other. If this one came first, their transactions
// would silently end.
@AutoConfiguration(
    after = VarveClientAutoConfiguration.class,
    afterName = {
      "org.springframework.boot.data.neo4j.autoconfigure.DataNeo4jAutoConfiguration",
      "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
      "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
      "org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration",
      "org.springframework.boot.r2dbc.autoconfigure.R2dbcTransactionManagerAutoConfiguration",
      "org.springframework.boot.transaction.jta.autoconfigure.JtaAutoConfiguration"
    },
    before = TransactionAutoConfiguration.class)
@ConditionalOnSingleCandidate(VarveClient.class)
public final class VarveTransactionAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  VarveTemplate varveTemplate(VarveClient client) {
    return new VarveTemplate(client);
  }

  @Bean
  @ConditionalOnMissingBean(value = TransactionManager.class, name = "varveTransactionManager")
  VarveTransactionManager varveTransactionManager(
      VarveClient client, ObjectProvider<TransactionManagerCustomizers> customizers) {
    VarveTransactionManager manager = new VarveTransactionManager(client);
    customizers.ifAvailable(all -> all.customize(manager));
    return manager;
  }
}
