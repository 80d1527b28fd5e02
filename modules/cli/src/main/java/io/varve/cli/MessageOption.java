package io.varve.cli;

import io.varve.client.VarveClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --message} of the commands that write. */
final class MessageOption {
  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT",
      description = "The reason for the write, which the history shows; at most 256 bytes.")
  private @Nullable String message;

  boolean isPresent() {
    return message != null;
  }

  /** Returns a client that records the message with its commits. */
  VarveClient client(CommandContext context) {
    return context.client().withMessage(message);
  }

  @Nullable String text() {
    return message;
  }
}
