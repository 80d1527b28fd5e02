package io.varve.cli;

import io.varve.cli.formats.TimeArgument;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.client.EntryReader;
import io.varve.client.VarveClient;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose a past state of the store. */
final class AsOfOptions {
  @Option(names = "--revision", paramLabel = "N", description = "Read the store as of a revision.")
  private @Nullable Long revision;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "Read the store as of a time: " + TimeArgument.FORMS + '.')
  private @Nullable Instant time;

  boolean isNow() {
    return revision == null && time == null;
  }

  EntryReader of(VarveClient client) {
    if (revision != null && time != null) {
      throw new CommandException(ExitCode.USAGE, "Specify --revision or --at, not both.");
    }
    return revision != null ? client.at(revision) : time != null ? client.at(time) : client;
  }
}
