package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveScan;
import io.varve.client.history.KeyVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that show who changed a range, and why. */
final class AuthorCommands {
  /**
   * How many commits {@code blame} caches, so that it does not need a request for every key of a
   * commit.
   */
  private static final int MAX_KNOWN_COMMITS = 100_000;

  private static final int MAX_COMMITS_PER_PAGE = 1_000;

  private AuthorCommands() {}

  @Command(
      name = "log",
      description =
          "Lists the commits that changed a range of keys, with their authors, newest first.")
  static void log(
      @Mixin CommandContext context,
      @Mixin RangeOptions range,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "20",
              description = "Maximum number of commits (default: ${DEFAULT-VALUE}).")
          int limit,
      @Option(
              names = "--renewals",
              description = "Also list the commits that only extended expiries.")
          boolean withRenewals) {
    if (limit < 1) {
      throw CommandException.usage("--limit must be at least 1.");
    }
    VarveScan pages = range.scan(context).pageSize(Math.min(limit, MAX_COMMITS_PER_PAGE));
    VarveClient client = context.client();
    long prunedTo = client.prunedTo(pages);
    var last = new AtomicLong();
    long listed =
        context
            .printer()
            .table(
                CommandOutput.commitHeader("KEYS"),
                (withRenewals ? client.logWithRenewals(pages) : client.log(pages))
                    .limit(limit)
                    .map(
                        commit -> {
                          last.set(commit.revision());
                          return CommandOutput.logged(commit, commit.revision() <= prunedTo);
                        }));
    if (prunedTo > 0 && (listed < limit || last.get() <= prunedTo)) {
      context.tell(
          "The log has gaps up to revision %s%s: versions were pruned or erased, so commits may be missing or lack keys."
              .formatted(prunedTo, context.printer().isPretty() ? " (*)" : ""));
    }
  }

  @Command(name = "blame", description = "Shows who last wrote each key of a range, when and why.")
  static void blame(
      @Mixin CommandContext context, @Mixin RangeOptions range, @Mixin AsOfOptions asOf) {
    VarveClient client = context.client();
    List<VarveScan> parts = range.parts(context);
    Map<Long, KeyVersion> known = new HashMap<>();
    context
        .printer()
        .table(
            CommandOutput.commitHeader("KEY"),
            RangeOptions.read(parts, asOf.of(client, parts)::scan)
                .map(entry -> CommandOutput.blamed(entry, version(client, entry, known))));
  }

  /**
   * Returns the version that has the author and the message of the commit that wrote an entry, or
   * null if that version has been pruned in the meantime.
   */
  private static @Nullable KeyVersion version(
      VarveClient client, VarveEntry entry, Map<Long, KeyVersion> known) {
    if (!known.containsKey(entry.revision())) {
      if (known.size() >= MAX_KNOWN_COMMITS) {
        known.clear();
      }
      for (KeyVersion last : client.history(entry.key(), 1, entry.revision() + 1).versions()) {
        var withoutValue =
            new KeyVersion(last.revision(), null, last.time(), last.author(), last.message());
        known.put(last.revision(), withoutValue);
      }
    }
    return known.get(entry.revision());
  }
}
