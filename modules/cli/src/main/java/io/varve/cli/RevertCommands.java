package io.varve.cli;

import io.varve.cli.formats.TimeArgument;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.client.CommitInfo;
import io.varve.client.Conditional;
import io.varve.client.KeyDifference;
import io.varve.client.Revert;
import io.varve.client.RevertResult;
import io.varve.client.Scan;
import io.varve.client.StorePoint;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that compare a range with an earlier state, and revert the range to that state. */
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
                ? client.diffKeys(range.scan(context), from, to).map(CommandOutput::key)
                : client.diff(range.scan(context), from, to).map(CommandOutput::difference));
  }

  @Command(
      name = "revert",
      description =
          "Returns keys to an earlier state, or undoes one commit. The change is"
              + " written as one new commit.")
  static void revert(
      @Mixin CommandContext context,
      @Mixin RangeOptions range,
      @Mixin RevertOptions options,
      @Mixin ConfirmOption confirmation,
      @Mixin MessageOption message) {
    VarveClient client = message.client(context);
    Revert revert = options.revert(range.scan(context));
    Function<Revert, RevertResult> send = request -> options.send(client, request);
    if (!options.isDryRun && confirmation.asks(context)) {
      confirm(context, options, send.apply(revert.asDryRun()));
    }
    RevertResult result;
    if (options.isDryRun) {
      result = send.apply(revert.asDryRun());
    } else if (options.isInParts) {
      result = new RevertInParts(client, context.shell(), send, options.since != null).run(revert);
    } else {
      result = send.apply(revert);
    }
    context.printer().one(CommandOutput.reverted(result));
    if (options.isDryRun && context.printer().isText()) {
      ConfirmOption.show(context, result.firstKeys(), result.keys());
    }
    tellLeftAlone(context, revert, result);
  }

  private static void tellLeftAlone(CommandContext context, Revert revert, RevertResult result) {
    if (result.jobsLeftAlone()) {
      context
          .shell()
          .err()
          .println("The commit also added or acknowledged jobs. These jobs were left alone.");
    } else if (!revert.isOfCommit()) {
      QueueCommands.tellLeftOut(
          context,
          Objects.requireNonNullElse(revert.range(), Scan.all()),
          "A revert does not change");
    }
    if (result.leftAlone() > 0) {
      context
          .shell()
          .err()
          .println(
              "Keys that differ and were left alone, because they belong to etcd"
                  + " leases, or were only renewed: "
                  + result.leftAlone());
    }
  }

  /**
   * Asks the user to confirm a revert. If the range is written after the prompt, the revert fails,
   * because the user has not seen that write.
   */
  private static void confirm(CommandContext context, RevertOptions options, RevertResult plan) {
    if (plan.keys() > 1 && (options.isInParts || !plan.tooLarge())) {
      String effect =
          "This reverts %%s keys: %s added, %s changed, %s removed."
              .formatted(plan.added(), plan.changed(), plan.removed());
      ConfirmOption.confirmKeys(context, effect, plan.firstKeys(), plan.keys());
      if (options.since == null && options.commit == null) {
        options.since = plan.revision();
      }
    }
  }

  @Command(name = "show", description = "Shows one commit, and what it changed.")
  static void show(
      @Mixin CommandContext context,
      @Parameters(paramLabel = "REVISION") long revision,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              description = "Only keys with this prefix.")
          @Nullable VarveKey prefix) {
    VarveClient client = context.client();
    try (Stream<KeyDifference> changes =
        client.changes(revision, prefix == null ? Scan.all() : Scan.prefix(prefix))) {
      List<CommandOutput> shown = changes.map(CommandOutput::difference).toList();
      CommitInfo commit = describe(client, revision);
      context.printer().one(CommandOutput.shown(revision, commit, shown));
      if (commit == null || !commit.isInLog()) {
        context
            .shell()
            .err()
            .println(
                "The commit log no longer has this commit, so keys whose history is pruned or"
                    + " erased are not shown.");
      }
    }
  }

  /**
   * Returns the time, author and message of a commit. Returns null if the commit log was trimmed
   * and the commit had neither an author nor a message.
   */
  private static @Nullable CommitInfo describe(VarveClient client, long revision) {
    try {
      return client.commit(revision);
    } catch (VarveException e) {
      if (!e.code().equals("REVISION_PRUNED")) {
        throw e;
      }
      return null;
    }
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

    @Option(
        names = "--commit",
        paramLabel = "N",
        description =
            "Undo only the commit of this revision. Fails if a key that the commit wrote"
                + " has changed since.")
    private @Nullable Long commit;

    @Option(
        names = "--whole",
        description =
            "Revert every key instead of a range. With --commit, revert every key of the"
                + " commit whose history is still retained.")
    private boolean isWhole;

    @Option(names = "--dry-run", description = "Count the writes, and change nothing.")
    private boolean isDryRun;

    @Option(
        names = "--if-unchanged-since",
        paramLabel = "N",
        description =
            "Fail if the range was written after this revision, such as the revision of a"
                + " dry run.")
    private @Nullable Long since;

    @Option(
        names = "--in-parts",
        description =
            "Use several commits if the revert is too large for one commit. The revert is"
                + " then not atomic.")
    private boolean isInParts;

    private Revert revert(Scan range) {
      if (commit != null) {
        if (revision != null || time != null || since != null || isInParts) {
          throw new CommandException(
              ExitCode.USAGE,
              "--commit cannot be combined with --revision, --at, --if-unchanged-since or"
                  + " --in-parts.");
        }
        if (!range.equals(Scan.all())) {
          return Revert.commit(commit).within(range);
        }
        return isWhole ? Revert.retainedPartOf(commit) : Revert.commit(commit);
      }
      if (isWhole != range.equals(Scan.all())) {
        throw new CommandException(
            ExitCode.USAGE,
            "Specify either keys (KEY, --prefix, --start or --end), or --whole to revert every key,"
                + " or --commit.");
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
