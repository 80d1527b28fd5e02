package io.varve.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;

/**
 * The examples of {@code README.md}, with curl and the command line, print what it shows. With
 * {@code -Dvarve.documents.write=true} the document is rewritten with what they print.
 */
@VarveServer
@TestPropertySource(properties = "spring.application.name=varve-readme") // its own store
@Tag("smoke")
final class ReadmeIT {
  private static final Path DOCUMENT = Path.of("README.md");

  @LocalServerPort private int port;

  @Test
  void examples_printTheDocumentedOutput() throws Exception {
    ShellDocument.requireShell();
    ShellDocument written = ShellDocument.read(DOCUMENT);
    assertThat(written.size()).isGreaterThan(5);
    ShellDocument real = written.runWithCli(port);
    if (Boolean.getBoolean("varve.documents.write")) {
      real.write(DOCUMENT);
      return;
    }
    assertThat(real.comparable()).isEqualTo(written.comparable());
  }
}
