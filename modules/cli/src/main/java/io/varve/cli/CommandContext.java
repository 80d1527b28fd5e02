package io.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.cli.connection.ConnectionFailures;
import io.varve.cli.connection.ConnectionSettings;
import io.varve.cli.connection.TlsFiles;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.Printer;
import io.varve.cli.release.Rollout;
import io.varve.cli.release.RolloutOptions;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveScan;
import io.varve.client.admin.CallerInfo;
import io.varve.client.admin.VarveAdmin;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * Holds the options that all commands share, and creates the client and the printer from these
 * options.
 */
final class CommandContext implements AutoCloseable {
  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "URL of the server (default: VARVE_URL, or localhost:8080).")
  private @Nullable String url;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with the bearer token (default: the token in VARVE_TOKEN).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "PEM file with the certificate authorities to trust (default: VARVE_CACERT).")
  private @Nullable Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM file with the client certificate (default: VARVE_CERT).")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "PEM file with the client certificate's private key (default: VARVE_KEY).")
  private @Nullable Path privateKey;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "Read the URL, the token and the certificates from this profile in"
              + " ~/.config/varve/config.properties.")
  private @Nullable String profile;

  @Option(
      names = "--output",
      paramLabel = "FORMAT",
      description =
          "Output format: ${COMPLETION-CANDIDATES} (default: pretty on a terminal, else text).")
  private Printer.@Nullable Format output;

  private final ShellEnvironment shell;
  private final @Nullable BackupCheck backupCheck;
  private @Nullable ConnectionSettings connection;
  private @Nullable VarveClient client;
  private @Nullable CallerInfo caller;
  private long callerReadNanos;

  CommandContext(ShellEnvironment shell, @Nullable BackupCheck backupCheck) {
    this.shell = shell;
    this.backupCheck = backupCheck;
  }

  BackupCheck backupCheck() {
    return Cli.fromServerJar(backupCheck);
  }

  ShellEnvironment shell() {
    return shell;
  }

  Printer printer() {
    Printer.Format usual = shell.printsToTerminal() ? Printer.Format.PRETTY : Printer.Format.TEXT;
    return new Printer(shell.out(), output == null ? usual : output);
  }

  /** Prints a result that consists of named fields. */
  void print(JsonNode fields) {
    printer().one(CommandOutput.of(fields));
  }

  void tell(String message) {
    shell.tell(message);
  }

  VarveClient client() {
    return client(true);
  }

  /**
   * Returns a client that does not discover the other nodes, because the discovery would take
   * longer than the single read.
   */
  VarveClient clientForOneRead() {
    return client(false);
  }

  private VarveClient client(boolean discoversNodes) {
    if (client == null) {
      client = connection().connect(discoversNodes);
    }
    return client;
  }

  ConnectionSettings connection() {
    if (connection == null) {
      var tls = new TlsFiles(authorities, certificate, privateKey);
      connection =
          ConnectionSettings.of(url, tokenFile, tls, profile, shell.environment(), Cli.utcClock());
    }
    return connection;
  }

  /** Returns the caller as of the last second, so that a long command sees new secret prefixes. */
  CallerInfo caller() {
    if (caller == null || System.nanoTime() - callerReadNanos > TimeUnit.SECONDS.toNanos(1)) {
      caller = client().admin().caller();
      callerReadNanos = System.nanoTime();
    }
    return caller;
  }

  /**
   * Returns the parts of a range that the caller may read, in the order of the scan. If there is no
   * such part, returns the range, so that the server refuses it.
   */
  List<VarveScan> readable(VarveScan range) {
    List<VarveScan> parts =
        caller().rights().read().stream().flatMap(own -> range.intersection(own).stream()).toList();
    return parts.isEmpty() ? List.of(range) : range.reverse() ? parts.reversed() : parts;
  }

  Rollout rollout(VarveScan scope, RolloutOptions options) {
    Map<String, @Nullable Object> given = new LinkedHashMap<>();
    given.put("--url", url == null ? null : url.replaceAll("//[^/]*@", "//"));
    given.put("--profile", profile);
    given.put("--token-file", tokenFile);
    given.put("--cacert", authorities);
    given.put("--cert", certificate);
    given.put("--key", privateKey);
    var words = new StringBuilder();
    given.values().removeIf(Objects::isNull);
    given.forEach(
        (name, value) ->
            words.append(" %s '%s'".formatted(name, String.valueOf(value).replace("'", "'\\''"))));
    return new Rollout(client(), scope, options, shell.err(), words.toString());
  }

  VarveAdmin admin() {
    return client().admin();
  }

  /** Returns the message of a failed call, with a remedy if the connection is at fault. */
  String explain(VarveException failure) {
    CommandException ofLogin = CommandException.behind(failure);
    if (ofLogin != null) {
      return String.valueOf(ofLogin.getMessage());
    }
    return connection == null
        ? String.valueOf(failure.getMessage())
        : ConnectionFailures.explain(failure, connection);
  }

  /** Prints a question, and returns the line that the user types; empty at the end of input. */
  String ask(String question) {
    shell.err().print(KeyEscaping.forTerminal(question));
    shell.err().flush();
    try {
      String line = new BufferedReader(new InputStreamReader(shell.in(), UTF_8)).readLine();
      if (line == null) {
        shell.err().println();
      }
      return line == null ? "" : line;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Asks the user to confirm an effect that cannot be undone, and ends the command if the user does
   * not confirm.
   */
  void confirm(String effect) {
    if (!ask(effect + " Continue? [y/N] ").strip().matches("(?i)y|yes")) {
      throw CommandException.usage("Nothing was changed. To confirm without a prompt, add --yes.");
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
