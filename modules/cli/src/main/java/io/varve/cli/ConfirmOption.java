package io.varve.cli;

import picocli.CommandLine.Option;

/**
 * The option {@code --yes} of the commands that change many keys, and the confirmation prompt that
 * this option skips.
 */
final class ConfirmOption {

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
}
