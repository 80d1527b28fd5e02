package io.varve.cli;

import io.varve.cli.output.Printer;
import io.varve.client.VarveAdmin;
import io.varve.client.VarveClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that all commands have, and the client and the printer that follow from them. */
final class CommandContext implements AutoCloseable {
  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "URL of the server (default: VARVE_URL).")
  private @Nullable String url;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with the bearer token (default: the token in VARVE_TOKEN).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Read URL and token from this profile in ~/.config/varve/config.properties.")
  private @Nullable String profile;

  @Option(
      names = "--output",
      paramLabel = "FORMAT",
      description = "Output format: ${COMPLETION-CANDIDATES}.")
  private Printer.Format output = Printer.Format.TEXT;

  private final ShellEnvironment shell;
  private final BackupCheck backupCheck;
  private @Nullable ConnectionSettings connection;
  private @Nullable VarveClient client;

  CommandContext(ShellEnvironment shell, BackupCheck backupCheck) {
    this.shell = shell;
    this.backupCheck = backupCheck;
  }

  BackupCheck backupCheck() {
    return backupCheck;
  }

  ShellEnvironment shell() {
    return shell;
  }

  Printer printer() {
    return new Printer(shell.out(), output);
  }

  VarveClient client() {
    if (client == null) {
      List<URI> urls = connection().urls();
      VarveClient.Builder builder =
          VarveClient.builder(urls.get(0), urls.stream().skip(1).toArray(URI[]::new));
      String token = connection().token();
      client = (token == null ? builder : builder.token(token)).build();
    }
    return client;
  }

  VarveAdmin admin() {
    return client().admin();
  }

  private ConnectionSettings connection() {
    if (connection == null) {
      connection = ConnectionSettings.of(url, tokenFile, profile, shell.environment());
    }
    return connection;
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
