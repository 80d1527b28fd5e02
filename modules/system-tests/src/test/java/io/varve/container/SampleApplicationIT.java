package io.varve.container;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;

/** The sample on Spring Boot 4. */
@ContainerTest
final class SampleApplicationIT extends SampleApplicationContract {
  SampleApplicationIT(@TempDir Path directory) throws Exception {
    super(directory, "pom.xml", "target/accounts-1.jar", SpringBootVersion.getVersion());
  }
}
