package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a range of keys by its bounds. */
final class KeyBoundsOptions {
  @Option(names = "--start", paramLabel = "KEY", description = "Start key (inclusive).")
  private @Nullable VarveKey start;

  @Option(names = "--end", paramLabel = "KEY", description = "End key (exclusive).")
  private @Nullable VarveKey end;

  /**
   * Returns a scan of {@code prefix} or, if the prefix is null, of these bounds. A prefix together
   * with a bound is a usage error.
   */
  VarveScan scan(@Nullable VarveKey prefix) {
    if (prefix == null) {
      return VarveScan.range(start, end);
    } else if (start != null || end != null) {
      throw CommandException.usage("Specify a key or a prefix, or --start and --end, not both.");
    }
    return VarveScan.prefix(prefix);
  }
}
