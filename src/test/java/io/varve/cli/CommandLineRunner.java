package io.varve.cli;

import io.varve.offline.CheckCommand;
import io.varve.offline.OfflineBackups;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Runs commands in this process, as a shell would see them. On a terminal, a person types the
 * input, if there is any.
 */
public record CommandLineRunner(Map<String, String> environment, boolean isTerminal) {
  /** How a command ended, and what it printed. */
  public record Ended(int code, String out, String err) {}

  public Ended run(String... arguments) {
    return runWith("", arguments);
  }

  Ended runWith(String input, String... arguments) {
    return runWith(input, new ByteArrayOutputStream(), arguments);
  }

  /** Runs a command whose output another thread can read from {@code out} meanwhile. */
  public Ended runWith(String input, ByteArrayOutputStream out, String... arguments) {
    var err = new ByteArrayOutputStream();
    int code =
        Cli.run(
            new ShellEnvironment(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                out,
                new PrintStream(err, true, StandardCharsets.UTF_8),
                isTerminal,
                isTerminal,
                isTerminal && !input.isEmpty(),
                environment),
            new CheckCommand(),
            new OfflineBackups(),
            arguments);
    return new Ended(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
