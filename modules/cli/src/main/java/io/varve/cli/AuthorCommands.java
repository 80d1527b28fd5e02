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
 * The commands that show who changed a range, and why. These commands read the history of each key,
 * because key histories reach further back than the commit log.
 */
final class AuthorCommands {
  /**
   * How many commits {@code blame} caches, so that it does not need a request for every key of a
   * commit.
   */
  private static final int MAX_KNOWN_COMMITS = 10_000;

  private AuthorCommands() {}

  /**
   * A commit, represented by one of its versions (without the value) and by the keys that the
   * commit wrote.
   */
  private record Commit(VarveVersion version, List<VarveKey> keys) {}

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
   * Groups keys by the revision that last wrote or deleted them, and returns the groups of the
   * {@code limit} newest revisions. Only these keys can have a version in the {@code limit} newest
   * commits.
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

  /**
   * Adds a key to each commit in {@code newest} that wrote the key, going back from {@code
   * revision}. The map keeps only the {@code limit} newest commits.
   */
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

  /**
   * Returns the version that has the author and the message of the commit that wrote an entry, or
   * null if that version has been pruned in the meantime.
   */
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
