package io.varve.container;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The sample on Spring Boot 3.5, with the same jars of Varve. */
@ContainerTest
final class SampleOnBoot3IT extends SampleApplicationContract {
  SampleOnBoot3IT(@TempDir Path directory) throws Exception {
    super(directory, "pom-boot-3.5.xml", "target/boot-3.5/accounts-1.jar", "3.5.");
  }
}
