package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The behavior of the command line that needs no server. */
final class UsageTest {
  static List<Transcript> transcripts() throws IOException {
    return Transcript.in("offline");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("transcripts")
  void commands_withoutAServer_matchTheTranscript(Transcript transcript, @TempDir Path home)
      throws IOException {
    transcript.run(new TranscriptShell(Map.of("HOME", home.toString()), null, null));
  }

  @Test
  void helpAndVersion_asCommands_equalTheOptions() throws IOException {
    assertThat(run("varve version")).isEqualTo(run("varve --version"));
    assertThat(run("varve help put")).isEqualTo(run("varve put --help"));
  }

  @Test
  void everyListedCommand_isFoundByItsName() throws IOException {
    List<String> names =
        run("varve help").stream()
            .filter(line -> line.matches("  [a-z].*"))
            .map(line -> line.strip().replaceFirst("[, ].*", ""))
            .toList();
    assertThat(names).hasSizeGreaterThan(40);
    for (String name : names) {
      assertThat(run("varve " + name + " --help"))
          .as(name)
          .anyMatch(line -> line.contains("Usage:"));
    }
  }

  @Test
  void run_noArguments_printsTheHelpAsAnError() throws IOException {
    Stream<String> help = run("varve help").stream().map(line -> "! " + line);

    assertThat(run("varve")).isEqualTo(Stream.concat(help, Stream.of("[exit 2]")).toList());
  }

  private static List<String> run(String commandLine) throws IOException {
    return new TranscriptShell(Map.of(), null, null).run(commandLine, List.of());
  }

  @Test
  void serverSettings_afterServeOrAlone_areRecognized() {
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
