package example.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.testcontainers.VarveContainer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;

/** Runs against Varve's image, and only with {@code -Dvarve.image=NAME}. */
@SpringBootTest
@EnabledIfSystemProperty(named = "varve.image", matches = ".+")
class ContainerTest {
  @TestConfiguration
  static class Containers {
    @Bean
    @ServiceConnection
    VarveContainer varve() {
      return new VarveContainer(System.getProperty("varve.image"));
    }
  }

  @Test
  void open_storesTheAccount(@Autowired Bank bank) {
    bank.open("a", new Account("Ada", 100));
    assertThat(bank.find("a")).contains(new Account("Ada", 100));
  }
}
