package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.Printer;
import io.varve.cli.output.Secrets;
import io.varve.client.EntryReader;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveScan;
import io.varve.client.history.HistoryPoint;
import io.varve.client.watch.VarveWatch;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for ranges of keys. */
final class RangeCommands {
  private static final int MAX_COMPLETIONS = 300;

  private RangeCommands() {}

  @Command(name = "ls", description = "Lists the keys and folders below a folder, one level deep.")
  static void ls(
      @Mixin CommandContext context,
      @Mixin AsOfOptions asOf,
      @Parameters(
              arity = "0..1",
              paramLabel = "FOLDER",
              description = "The folder to list, such as users/ (default: the top level).")
          @Nullable String folder) {
    byte[] path = KeyEscaping.read(folder == null ? "" : folder);
    var level = new FolderLister(asOf.of(context.client()), FolderLister.withSlash(path));
    long found = context.printer().all(level.read(context::readable).map(CommandOutput::key));
    if (found == 0) {
      throw new CommandException(ExitCode.NOT_FOUND, "There are no keys in this folder.");
    }
  }

  @Command(
      name = "complete-key",
      hidden = true,
      description = "Prints the keys and folders that complete a word, for the shell.")
  static void completeKey(
      @Mixin CommandContext context, @Parameters(paramLabel = "WORD") String word) {
    var level = new FolderLister(context.clientForOneRead(), KeyEscaping.read(word));
    context
        .printer()
        .all(level.read(context::readable).limit(MAX_COMPLETIONS).map(CommandOutput::key));
  }

  @Command(name = "scan", description = "Prints the entries of a range, in key order.")
  static void scan(
      @Mixin CommandContext context,
      @Mixin Secrets.RevealOption reveal,
      @Mixin RangeOptions range,
      @Mixin AsOfOptions asOf,
      @Option(names = "--reverse", description = "Descending key order.") boolean reverse,
      @Option(names = "--limit", paramLabel = "N", description = "Maximum number of entries.")
          @Nullable Integer limit,
      @Option(names = "--keys-only", description = "Print keys without their values.")
          boolean keysOnly) {
    List<VarveScan> named = range.parts(context);
    List<VarveScan> parts =
        (reverse ? named.reversed().stream().map(VarveScan::reversed) : named.stream())
            .map(part -> limit == null ? part : part.pageSize(Math.clamp(limit, 1, 10_000)))
            .toList();
    EntryReader reader = asOf.of(context.client(), parts);
    Stream<CommandOutput> results =
        keysOnly
            ? RangeOptions.read(parts, reader::keys).map(CommandOutput::key)
            : (limit == null && parts.size() == 1
                    ? entries(context.client(), asOf, parts.getFirst())
                    : RangeOptions.read(parts, reader::scan))
                .map(reveal.of(context::caller)::entry);
    results = limit == null ? results : results.limit(limit);
    if (keysOnly) {
      context.printer().all(results);
    } else {
      context.printer().table(List.of("KEY", "VALUE"), results);
    }
  }

  /**
   * Reads the entries of a range at one revision. The newest state is streamed in one response,
   * whereas a past state is read page by page.
   */
  static Stream<VarveEntry> entries(VarveClient client, AsOfOptions asOf, VarveScan scan) {
    return asOf.isNow() ? client.scanAll(scan) : asOf.of(client).scan(scan);
  }

  @Command(name = "watch", description = "Streams the commits in a range until interrupted.")
  static void watch(
      @Mixin CommandContext context,
      @Mixin Secrets.RevealOption reveal,
      @Mixin RangeOptions range,
      @Option(
              names = "--after",
              paramLabel = "N|TAG",
              description = "Start after this revision or tag (default: with the next commit).")
          @Nullable HistoryPoint after,
      @Option(names = "--limit", paramLabel = "N", description = "Exit after N commits.")
          @Nullable Long limit) {
    VarveWatch watch = context.client().watch(range.scan(context));
    watch =
        after == null
            ? watch
            : watch.after(TagCommands.revisionOf(context, after, range.scan(context)));
    Printer printer = context.printer();
    try (WatchStream events = watch.open()) {
      for (long left = limit == null ? Long.MAX_VALUE : limit; left > 0 && events.hasNext(); ) {
        if (events.next() instanceof WatchEvent.Commit commit) {
          printer.one(CommandOutput.commit(commit, reveal.of(context::caller)));
          left--;
        }
      }
    }
  }
}
