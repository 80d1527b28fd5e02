package io.varve.web;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;

/**
 * The examples of {@code docs/use/cli.md} do what the document says. With {@code
 * -Dvarve.documents.write=true} the document is rewritten with what they print.
 */
@VarveServer
@TestPropertySource(properties = "spring.application.name=varve-cli-document") // its own store
final class CliDocumentIT {
  private static final Path DOCUMENT = Path.of("docs", "use", "cli.md");

  @LocalServerPort private int port;

  @Test
  void examples_printWhatTheDocumentSays() throws Exception {
    ShellDocument.requireShell();
    ShellDocument written = ShellDocument.read(DOCUMENT);
    assertThat(written.size()).isGreaterThan(20);
    ShellDocument real = written.run(port, prologue());
    if (Boolean.getBoolean("varve.documents.write")) {
      real.write(DOCUMENT);
      return;
    }
    assertThat(real.comparable()).isEqualTo(written.comparable());
  }

  /** The command as the script has it, with the classes of this build in place of the jar. */
  private String prologue() {
    String command =
        ServerProcess.commandWithoutCache(List.of("-XX:+UseSerialGC")).stream()
            .map(word -> '\'' + word + '\'')
            .collect(joining(" "));
    return "export VARVE_URL=http://127.0.0.1:" + port + "\nvarve() { " + command + " \"$@\"; }";
  }
}
