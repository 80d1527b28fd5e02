package io.varve.cli;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveKey;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The option {@code --yes} of the commands that change many keys, and the confirmation prompt that
 * this option skips.
 */
final class ConfirmOption {
  /** The maximum number of keys that a confirmation prompt shows. */
  static final int SHOWN_KEYS = 20;

  @Option(
      names = {"-y", "--yes"},
      description = "Continue without a prompt.")
  private boolean isConfirmed;

  boolean isConfirmed() {
    return isConfirmed;
  }

  /**
   * Returns whether to prompt, which is the case if the command is interactive and {@code --yes}
   * was not given.
   */
  boolean asks(CommandContext context) {
    return !isConfirmed && context.shell().isInteractive();
  }

  /**
   * Shows the first few of {@code total} keys, and ends the command unless the user confirms. Does
   * nothing if there is only one key.
   *
   * @param effect a sentence that describes the effect, with {@code %s} for the number of keys
   */
  static void confirmKeys(CommandContext context, String effect, List<VarveKey> first, long total) {
    if (total > 1) {
      show(context, first, total);
      context.confirm(effect.formatted(total));
    }
  }

  /** Prints the keys in {@code first}, and how many more of the {@code total} keys there are. */
  static void show(CommandContext context, List<VarveKey> first, long total) {
    PrintStream err = context.shell().err();
    first.forEach(
        key -> err.println("  " + KeyEscaping.forTerminal(KeyEscaping.writeLine(key.bytes()))));
    if (total > first.size()) {
      err.println("  and " + (total - first.size()) + " more");
    }
  }
}
