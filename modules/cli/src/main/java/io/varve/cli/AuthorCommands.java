package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.client.VarveClient;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.KeyVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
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

  private static final int KEYS_AT_A_TIME = 1_000;
  private static final int REQUESTS_AT_A_TIME = 4;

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
    Map<Long, Function<VarveKey, CommandOutput>> known = new HashMap<>();
    context
        .printer()
        .table(
            CommandOutput.commitHeader("KEY"),
            RangeOptions.read(parts, asOf.of(client, parts)::scan)
                .map(entry -> new Written(entry.key(), entry.revision()))
                .gather(Gatherers.windowFixed(KEYS_AT_A_TIME))
                .flatMap(keys -> blamed(keys, known, each -> version(client, each))));
  }

  record Written(VarveKey key, long revision) {}

  /** Asks for the commits that are not {@code known} yet, several at a time. */
  static Stream<CommandOutput> blamed(
      List<Written> keys,
      Map<Long, Function<VarveKey, CommandOutput>> known,
      Function<Written, Optional<KeyVersion>> version) {
    if (known.size() >= MAX_KNOWN_COMMITS) {
      known.clear();
    }
    Set<Long> asked = new HashSet<>();
    known.putAll(
        keys.stream()
            .filter(each -> !known.containsKey(each.revision) && asked.add(each.revision))
            .gather(Gatherers.mapConcurrent(REQUESTS_AT_A_TIME, version))
            .flatMap(Optional::stream)
            .collect(
                Collectors.toMap(
                    KeyVersion::revision, found -> CommandOutput.blamed(found.revision(), found))));
    return keys.stream()
        .map(
            each -> {
              Function<VarveKey, CommandOutput> row = known.get(each.revision);
              if (row == null) { // another key of the commit was pruned, but maybe not this key
                row = CommandOutput.blamed(each.revision, version.apply(each).orElse(null));
              }
              return row.apply(each.key);
            });
  }

  /** Returns the version that a commit wrote, unless it has been pruned in the meantime. */
  private static Optional<KeyVersion> version(VarveClient client, Written written) {
    return client.history(written.key, 1, written.revision + 1).versions().stream()
        .filter(last -> last.revision() == written.revision)
        .findAny();
  }
}
