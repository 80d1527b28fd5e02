package io.varve.cli;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveKey;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of the commands that change many keys, and the question that it turns off. */
final class ConfirmOption {
  /** How many keys a question shows. */
  static final int SHOWN_KEYS = 20;

  @Option(
      names = {"-y", "--yes"},
      description = "Continue without a prompt.")
  private boolean isConfirmed;

  boolean isConfirmed() {
    return isConfirmed;
  }

  /** Whether a person can be asked, and has not confirmed already. */
  boolean asks(CommandContext context) {
    return !isConfirmed && context.shell().isInteractive();
  }

  /**
   * Shows the first of {@code total} keys, and ends the command unless the user consents. Does
   * nothing for a single key.
   *
   * @param effect a sentence, with {@code %s} for the number of keys
   */
  static void confirmKeys(CommandContext context, String effect, List<VarveKey> first, long total) {
    if (total > 1) {
      show(context, first, total);
      context.confirm(effect.formatted(total));
    }
  }

  /** Prints the first of {@code total} keys. */
  static void show(CommandContext context, List<VarveKey> first, long total) {
    PrintStream err = context.shell().err();
    first.forEach(
        key -> err.println("  " + KeyEscaping.forTerminal(KeyEscaping.writeLine(key.bytes()))));
    if (total > first.size()) {
      err.println("  and " + (total - first.size()) + " more");
    }
  }
}
