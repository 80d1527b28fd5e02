package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.client.ChangedEntry;
import io.varve.client.KeyHistory;
import io.varve.client.Scan;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Commands that show who changed a range, and why. They read the histories of its keys, which reach
 * further back than the commit log.
 */
final class AuthorCommands {
  /** How many commits {@code blame} remembers, so that it need not ask for each of their keys. */
  private static final int MAX_KNOWN_COMMITS = 10_000;

  private AuthorCommands() {}

  /** A commit: one of its versions without the value, and the keys that it wrote. */
  private record Commit(VarveVersion version, List<VarveKey> keys) {}

  @Command(
      name = "log",
      description = "Lists the commits in a range with their authors, newest first.")
  static void log(
      @Mixin CommandContext context,
      @Mixin RangeOptions range,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "20",
              description = "Maximum number of commits (default: ${DEFAULT-VALUE}).")
          int limit) {
    if (limit < 1) {
      throw new CommandException(ExitCode.USAGE, "--limit must be at least 1.");
    }
    VarveClient client = context.client();
    NavigableMap<Long, Commit> newest = new TreeMap<>();
    lastWritten(client, range.scan(context), limit)
        .descendingMap()
        .forEach(
            (revision, keys) ->
                keys.forEach(key -> addVersions(client, key, revision, newest, limit)));
    context
        .printer()
        .table(
            CommandOutput.commitHeader("KEYS"),
            newest.descendingMap().values().stream()
                .map(commit -> CommandOutput.logged(commit.version(), commit.keys())));
  }

  /**
   * Returns keys by the revision that last wrote or deleted them, for the {@code limit} newest of
   * those revisions. No other key has a version among the {@code limit} newest commits.
   */
  private static NavigableMap<Long, List<VarveKey>> lastWritten(
      VarveClient client, Scan range, int limit) {
    NavigableMap<Long, List<VarveKey>> keys = new TreeMap<>();
    try (Stream<ChangedEntry> all = client.changedSince(range, 0)) {
      all.forEach(
          entry -> {
            keys.computeIfAbsent(entry.revision(), _ -> new ArrayList<>()).add(entry.key());
            if (keys.size() > limit) {
              keys.pollFirstEntry();
            }
          });
    }
    return keys;
  }

  /** Adds the versions of a key up to {@code revision} that are among the newest commits. */
  private static void addVersions(
      VarveClient client,
      VarveKey key,
      long revision,
      NavigableMap<Long, Commit> newest,
      int limit) {
    long before = revision + 1;
    boolean hasMore = true;
    while (hasMore && (newest.size() < limit || before > newest.firstKey())) {
      KeyHistory page = client.history(key, null, before);
      for (VarveVersion version : page.versions()) {
        before = version.revision();
        newest
            .computeIfAbsent(before, _ -> new Commit(withoutValue(version), new ArrayList<>()))
            .keys()
            .add(key);
        if (newest.size() > limit) {
          newest.pollFirstEntry();
        }
      }
      hasMore = page.more();
    }
  }

  @Command(name = "blame", description = "Shows who last wrote each key of a range, when and why.")
  static void blame(
      @Mixin CommandContext context, @Mixin RangeOptions range, @Mixin AsOfOptions asOf) {
    VarveClient client = context.client();
    Map<Long, VarveVersion> known = new HashMap<>();
    context
        .printer()
        .table(
            CommandOutput.commitHeader("KEY"),
            asOf.of(client)
                .scan(range.scan(context))
                .map(entry -> CommandOutput.blamed(entry, version(client, entry, known))));
  }

  /** Returns a version of the commit that wrote an entry, or null if it was pruned meanwhile. */
  private static @Nullable VarveVersion version(
      VarveClient client, VarveEntry entry, Map<Long, VarveVersion> known) {
    if (!known.containsKey(entry.revision())) {
      if (known.size() >= MAX_KNOWN_COMMITS) {
        known.clear();
      }
      for (VarveVersion version : client.history(entry.key(), 1, entry.revision() + 1).versions()) {
        known.put(version.revision(), withoutValue(version));
      }
    }
    return known.get(entry.revision());
  }

  private static VarveVersion withoutValue(VarveVersion version) {
    return new VarveVersion(
        version.revision(), null, version.time(), version.author(), version.message());
  }
}
