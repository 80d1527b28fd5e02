package io.varve.cli;

import io.varve.client.Scan;
import io.varve.client.VarveKey;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that name a range of keys. */
final class Range {
  @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only keys that begin so.")
  private @Nullable String prefix;

  @Option(names = "--start", paramLabel = "KEY", description = "The first key.")
  private @Nullable VarveKey start;

  @Option(names = "--end", paramLabel = "KEY", description = "The key to stop before.")
  private @Nullable VarveKey end;

  Scan scan() {
    if (prefix == null || prefix.isEmpty()) {
      return Scan.range(start, end);
    } else if (start != null || end != null) {
      throw new Failure(ExitCode.USAGE, "Give a prefix, or --start and --end, not both.");
    }
    return Scan.prefix(VarveKey.of(Notation.read(prefix)));
  }
}
