package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.KeyEscaping;
import io.varve.client.ForbiddenException;
import io.varve.client.VarveClient;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.ChangedEntry;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The argument and the option with which every command names one key, or the keys with a prefix.
 */
final class KeyOrPrefix {
  @Parameters(arity = "0..1", paramLabel = "KEY", description = "A single key.")
  private @Nullable VarveKey key;

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "All keys with this prefix.")
  private @Nullable VarveKey prefix;

  private boolean isChecked;

  @Nullable VarveKey prefix() {
    return prefix;
  }

  /** Returns whether the command line has neither a key nor a prefix. */
  boolean isEmpty() {
    return key == null && prefix == null;
  }

  /**
   * Returns the key, or null if no key was given. An argument that was evidently meant as a prefix
   * is a usage error. That is the case if the store has no version of such a key, but has other
   * keys that begin with the argument.
   */
  @Nullable VarveKey key(CommandContext context) {
    requireOnlyOne();
    if (key != null && !isChecked && isOnlyPrefix(context.client(), key)) {
      String shown = KeyEscaping.writeLine(key);
      throw CommandException.usage(
          "There is no key %s, but other keys begin with it. To name all of them, write --prefix %s."
              .formatted(shown, shown));
    }
    isChecked = true;
    return key;
  }

  /**
   * Like {@link #key}, for a name that the history need not have, such as that of a queue or of a
   * pruned key. Only an argument that ends with a slash can be taken for a prefix.
   */
  @Nullable VarveKey name(CommandContext context) {
    requireOnlyOne();
    return key != null && key.toString().endsWith("/") ? key(context) : key;
  }

  private void requireOnlyOne() {
    if (key != null && prefix != null) {
      throw CommandException.usage("Specify either KEY or --prefix, not both.");
    }
  }

  private static boolean isOnlyPrefix(VarveClient client, VarveKey key) {
    try (Stream<ChangedEntry> first = client.changedSince(VarveScan.prefix(key).pageSize(1), 0)) {
      return first
          .findFirst()
          .filter(entry -> !entry.key().equals(key))
          .isPresent(); // deleted keys count
    } catch (ForbiddenException _) {
      return false; // the command itself reports the missing permission
    }
  }
}
