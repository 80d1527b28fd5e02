package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.client.Conditional;
import io.varve.client.Revert;
import io.varve.client.RevertResult;
import io.varve.client.Scan;
import io.varve.client.StorePoint;
import io.varve.client.VarveClient;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Commands that compare a range with its past, and bring the past back. */
final class RevertCommands {
  private RevertCommands() {}

  @Command(name = "diff", description = "Shows what has changed between two revisions or times.")
  static void diff(
      @Mixin CommandContext context,
      @Mixin RangeOptions range,
      @Option(
              names = "--from",
              paramLabel = "N|TIME",
              required = true,
              description = "The earlier revision, or a time: " + TimeArgument.FORMS + '.')
          StorePoint from,
      @Option(
              names = "--to",
              paramLabel = "N|TIME",
              description = "The later revision or time (default: now).")
          @Nullable StorePoint to,
      @Option(names = "--keys-only", description = "Print keys without their values.")
          boolean keysOnly) {
    VarveClient client = context.client();
    context
        .printer()
        .all(
            keysOnly
                ? client.diffKeys(range.scan(), from, to).map(CommandOutput::key)
                : client.diff(range.scan(), from, to).map(CommandOutput::difference));
  }

  @Command(name = "revert", description = "Makes a range what it was earlier, in one new commit.")
  static void revert(
      @Mixin CommandContext context,
      @Mixin RangeOptions range,
      @Mixin RevertOptions options,
      @Mixin MessageOption message) {
    VarveClient client = message.client(context);
    Revert revert = options.revert(range.scan());
    Function<Revert, RevertResult> send = request -> options.send(client, request);
    RevertResult result;
    if (options.isDryRun) {
      result = send.apply(revert.asDryRun());
    } else if (options.isInParts) {
      result = new RevertInParts(client, context.shell(), send, options.since != null).run(revert);
    } else {
      result = send.apply(revert);
    }
    context.printer().one(CommandOutput.reverted(result));
  }

  /** The options of a revert besides its range. */
  static final class RevertOptions {
    @Option(names = "--revision", paramLabel = "N", description = "Go back to this revision.")
    private @Nullable Long revision;

    @Option(
        names = "--at",
        paramLabel = "TIME",
        description = "Go back to this time: " + TimeArgument.FORMS + '.')
    private @Nullable Instant time;

    @Option(names = "--whole", description = "Revert every key, in place of a range.")
    private boolean isWhole;

    @Option(names = "--dry-run", description = "Count the writes, and change nothing.")
    private boolean isDryRun;

    @Option(
        names = "--if-unchanged-since",
        paramLabel = "N",
        description = "Refuse if the range was written after this revision, such as a dry run's.")
    private @Nullable Long since;

    @Option(
        names = "--in-parts",
        description = "Use several commits if one is too small. That is not atomic.")
    private boolean isInParts;

    private Revert revert(Scan range) {
      if (isWhole != range.equals(Scan.all())) {
        throw new CommandException(
            ExitCode.USAGE,
            "Specify either a range (a prefix, --start or --end), or --whole to revert every key.");
      }
      return isWhole ? Revert.whole(target()) : Revert.of(range, target());
    }

    private StorePoint target() {
      if (revision != null && time == null) {
        return StorePoint.of(revision);
      } else if (revision == null && time != null) {
        return StorePoint.of(time);
      }
      throw new CommandException(
          ExitCode.USAGE, "Specify either --revision or --at: the state to go back to.");
    }

    private RevertResult send(VarveClient client, Revert revert) {
      if (since == null) {
        return client.revert(revert);
      } else if (client.revertIfUnchanged(revert, since)
          instanceof Conditional.Applied<RevertResult>(RevertResult result)) {
        return result;
      }
      throw new CommandException(
          ExitCode.CONFLICT,
          "The revert was refused: the range was written after revision %s. See varve diff --from %s."
              .formatted(since, since));
    }
  }
}
