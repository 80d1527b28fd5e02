package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.CommandLineRunner.Ended;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the command line does before it needs a server. */
final class UsageTest {
  private final CommandLineRunner shell = new CommandLineRunner(Map.of(), false);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          gte k                                   | Unknown command: gte. Did you mean 'get'?
          set k v                                 | Did you mean 'put'?
          server                                  | Did you mean 'serve'?
          hist k                                  | Did you mean 'history'?
          --verison                               | Did you mean '--version'?
          --url http://localhost get k            | Write the command first
          get k --revison 3                       | Did you mean '--revision'?
          serve --port=9090                       | '--port' is not a setting
          serve --server.port=9090 now            | 'now' is not a setting
          get k --url localhost:8080              | needs a scheme and a host
          get k --url http://localhost --cacert x | begins with https://
          put k v --ttl 30                        | the units are ms, s, m, h, d, w
          top --interval 0s                       | must be positive
          member add n4                           | --address HOST:PORT
          member rm n4                            | add --yes
          prune                                   | add --yes
          """)
  void mistake_getsItsRemedy(String arguments, String remedy) {
    Ended ended = shell.run(arguments.split(" +"));
    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err()).contains(remedy);
    assertThat(ended.out()).isEmpty();
  }

  @Test
  void unrelatedWord_getsNoSuggestion() {
    assertThat(shell.run("frobnicate").err()).doesNotContain("Did you mean");
  }

  @Test
  void helpAndVersion_areCommandsToo() {
    assertThat(shell.run("version")).isEqualTo(shell.run("--version"));
    assertThat(shell.run("help", "put")).isEqualTo(shell.run("put", "--help"));
    assertThat(shell.run()).isEqualTo(new Ended(2, "", shell.run("help").out()));
    assertThat(shell.run("serve", "--help").out()).contains("--server.port=9090");
  }

  @Test
  void serverSettings_areFoundOnlyAfterServeOrOnTheirOwn() {
    assertThat(Cli.serverSettings()).contains(List.of());
    assertThat(Cli.serverSettings("serve")).contains(List.of());
    assertThat(Cli.serverSettings("serve", "--debug")).contains(List.of("--debug"));
    assertThat(Cli.serverSettings("--server.port=1")).contains(List.of("--server.port=1"));
    for (String config : List.of("serve --config a.yml", "serve --config=a.yml")) {
      assertThat(Cli.serverSettings(config.split(" ")))
          .contains(List.of("--spring.config.additional-location=file:a.yml"));
    }
    for (String other :
        List.of("--config", "--verison", "-v", "--url=http://a.b", "get", "--help")) {
      assertThat(Cli.serverSettings(other)).as(other).isEmpty();
      assertThat(Cli.serverSettings("serve", other)).as(other).isEmpty();
    }
  }
}
