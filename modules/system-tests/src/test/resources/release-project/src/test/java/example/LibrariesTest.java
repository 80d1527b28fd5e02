package example;

import io.varve.client.VarveClient;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.embedded.Options;
import io.varve.embedded.Varve;
import io.varve.testcontainers.VarveContainer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;

@SpringBootTest
class LibrariesTest {
  @SpringBootConfiguration
  @EnableAutoConfiguration
  static class Application {
    @Bean
    @ServiceConnection
    VarveContainer varve() {
      return new VarveContainer("{{image}}");
    }
  }

  @Test
  void starter_connectsTheClientToTheContainer(@Autowired VarveClient client) {
    client.put("greeting", "hello");
    assertThat(client.get("greeting").orElseThrow().text()).isEqualTo("hello");
  }

  @Test
  void core_opensAStore(@TempDir Path directory) {
    try (Varve store = Varve.open(directory, Options.defaults())) {
      long revision = store.write(transaction -> transaction.put("greeting", "hello"));
      String text = store.readAt(revision, snapshot -> snapshot.getText("greeting").orElseThrow());
      assertThat(text).isEqualTo("hello");
    }
  }
}
