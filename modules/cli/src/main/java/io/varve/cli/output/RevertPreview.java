package io.varve.cli.output;

import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.RevertResult;
import io.varve.client.history.VarveRevert;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;

/** Tells the user what a revert would change, by reads and dry runs. */
public record RevertPreview(
    VarveClient client, VarveRevert revert, PrintStream err, InstantSource clock) {
  private static final int MAX_LINES_PER_KEY = 12;
  private static final int MAX_LINE_CHARACTERS = 200;

  /**
   * Warns if the revert writes values in the {@code secret} ranges, and returns the number of these
   * values.
   */
  public long warnOfOlderSecrets(List<VarveScan> secret) {
    VarveScan reverted = Objects.requireNonNullElse(revert.range(), VarveScan.all());
    long total = 0;
    for (VarveScan range : secret) {
      long count = range.intersection(reverted).map(this::countWrittenValues).orElse(0L);
      if (count > 0) {
        err.println(
            KeyEscaping.forTerminal(
                "Warning: this revert brings back %s in %s. A secret that was rotated may be revoked or leaked."
                    .formatted(
                        count == 1 ? "an older secret" : count + " older secrets",
                        AccessViews.ranges(List.of(range)))));
      }
      total += count;
    }
    return total;
  }

  private long countWrittenValues(VarveScan range) {
    try {
      RevertResult plan = client.revert(revert.within(range).skippingMissing().forced().asDryRun());
      return plan.added() + plan.changed();
    } catch (VarveException e) {
      if (ExitCode.of(e) == ExitCode.UNAVAILABLE) {
        throw e;
      }
      return 0; // the revert itself is refused for the same reason, with its own remedy
    }
  }

  /** Shows how the first keys of a dry run change. */
  public void show(RevertResult plan, Secrets secrets) {
    for (VarveKey key : plan.firstKeys()) {
      List<String> lines = change(key, plan, secrets).lines().toList();
      for (String line : lines.subList(0, Math.min(lines.size(), MAX_LINES_PER_KEY))) {
        boolean isLong = line.length() > MAX_LINE_CHARACTERS;
        String shown = isLong ? line.substring(0, MAX_LINE_CHARACTERS) + " ..." : line;
        err.println("  " + KeyEscaping.forTerminal(shown));
      }
      if (lines.size() > MAX_LINES_PER_KEY) {
        err.println("    and " + (lines.size() - MAX_LINES_PER_KEY) + " more lines");
      }
    }
    if (plan.keys() > plan.firstKeys().size()) {
      err.println("  and " + (plan.keys() - plan.firstKeys().size()) + " more");
    }
  }

  private String change(VarveKey key, RevertResult plan, Secrets secrets) {
    try {
      VarveEntry now = client.at(plan.revision()).get(key).orElse(null);
      VarveEntry then =
          client
              .at(plan.revertedTo())
              .get(key)
              .filter(
                  entry -> entry.value().expiresAt().map(clock.instant()::isBefore).orElse(true))
              .orElse(null);
      return secrets.difference(new KeyDifference(key, now, then)).pretty().get();
    } catch (VarveException e) {
      return "? " + KeyEscaping.writeLine(key) + "\t(" + e.code() + ")";
    }
  }
}
