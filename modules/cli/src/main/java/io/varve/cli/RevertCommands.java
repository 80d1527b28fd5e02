package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.RevertPreview;
import io.varve.cli.output.Secrets;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.CommitInfo;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.MissingHistoryPolicy;
import io.varve.client.history.RevertResult;
import io.varve.client.history.VarveRevert;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that compare a range with an earlier state, and revert the range to that state. */
final class RevertCommands {
  private static final String SKIP_MISSING =
      "Leave out the keys whose earlier state is pruned or erased, and name them.";

  private static final Pattern COMMITS = Pattern.compile("(?:(\\d{1,18})\\.\\.)?(\\d{1,18})");

  private RevertCommands() {}

  @Command(name = "diff", description = "Shows what has changed between two revisions or times.")
  static ExitCode diff(
      @Mixin CommandContext context,
      @Mixin Secrets.RevealOption reveal,
      @Mixin RangeOptions range,
      @Option(
              names = "--from",
              paramLabel = "N|TAG|TIME",
              required = true,
              description = "The earlier revision or tag, or a time: " + TimeArgument.FORMS + '.')
          HistoryPoint from,
      @Option(
              names = "--to",
              paramLabel = "N|TAG|TIME",
              description = "The later revision, tag or time (default: now).")
          @Nullable HistoryPoint to,
      @Option(names = "--keys-only", description = "Print keys without their values.")
          boolean keysOnly,
      @Option(names = "--skip-missing", description = SKIP_MISSING) boolean skipsMissing) {
    VarveClient client = context.client();
    List<VarveScan> parts = range.parts(context);
    MissingHistoryPolicy missing =
        skipsMissing
            ? tellMissing(
                context,
                parts.stream()
                    .flatMap(keys -> client.diffKeys(keys.pageSize(1), from, to).limit(1)))
            : MissingHistoryPolicy.REFUSE;
    context
        .printer()
        .all(
            keysOnly
                ? RangeOptions.read(parts, keys -> client.diffKeys(keys, from, to, missing))
                    .map(CommandOutput::key)
                : RangeOptions.read(parts, keys -> client.diff(keys, from, to, missing))
                    .map(reveal.of(context::caller)::difference));
    return missing == MissingHistoryPolicy.SKIP ? ExitCode.CONFLICT : ExitCode.OK;
  }

  /** Begins a comparison that refuses missing keys, and prints which keys must be skipped. */
  private static MissingHistoryPolicy tellMissing(CommandContext context, Stream<?> strict) {
    try (strict) {
      var _ = strict.toList();
      return MissingHistoryPolicy.REFUSE;
    } catch (VarveException e) {
      if (!e.code().equals("REVISION_PRUNED")) {
        throw e;
      }
      context.tell("Some keys are left out. " + e.problem().detail());
      return MissingHistoryPolicy.SKIP;
    }
  }

  @Command(
      name = "revert",
      description =
          "Returns keys to an earlier state, or undoes one commit or one load. The change is"
              + " written as one new commit.",
      footer =
          "Exits with 1 if there is nothing to revert, and with 3 if keys were skipped or spared.")
  static ExitCode revert(
      @Mixin CommandContext context,
      @Mixin Secrets.RevealOption reveal,
      @Mixin RangeOptions range,
      @Mixin RevertOptions options,
      @Mixin ConfirmOption confirmation,
      @Mixin MessageOption message) {
    VarveClient client = message.client(context);
    VarveRevert revert = options.relaxed(options.revert(range.scan(context)));
    var preview = new RevertPreview(client, revert, context.shell().err(), Cli.usersClock());
    long olderSecrets = preview.warnOfOlderSecrets(context.caller().secrets());
    boolean asks = !options.isDryRun && confirmation.asks(context);
    // A dry run also finds a refusal before the first part.
    boolean plans = options.isDryRun || asks || options.isInParts;
    RevertResult result = options.send(client, plans ? revert.asDryRun() : revert, totals -> {});
    if (asks) {
      confirm(context, options, result, plan -> preview.show(plan, reveal.of(context::caller)));
    }
    if (plans && !options.isDryRun) {
      result = run(context, options, client, revert, result);
    }
    context.printer().one(CommandOutput.reverted(result, olderSecrets));
    if (options.isDryRun && context.printer().isText()) {
      preview.show(result, reveal.of(context::caller));
    }
    tellLeftAlone(context, revert, result);
    if (result.keys() == 0) {
      context.tell("Nothing was reverted: " + whyNothing(client, revert, result));
    }
    return options.isDryRun ? ExitCode.OK : exitCodeOf(result);
  }

  /** Runs a revert whose dry run has passed. */
  private static RevertResult run(
      CommandContext context,
      RevertOptions options,
      VarveClient client,
      VarveRevert revert,
      RevertResult plan) {
    if (!options.isInParts || !plan.tooLarge()) {
      return options.send(client, revert, totals -> {});
    }
    String again =
        "run it again" + (revert.isOfCommit() ? "" : " with --revision " + plan.revertedTo());
    context.tell(
        "Reverting in several commits. This is not atomic: readers can see a partly reverted"
            + " range.");
    var progress = new ProgressMeter(context.shell());
    try (progress) {
      return options.send(
          client,
          revert,
          totals -> {
            if (progress.done() == 0 && totals.keys() > 0) { // the server has not refused it
              context.tell("If the revert is interrupted, %s.".formatted(again));
            }
            progress.add(totals.keys() - progress.done());
          });
    } catch (RuntimeException e) {
      if (progress.done() > 0) {
        context.tell(
            "The revert stopped after at least %s keys. To finish it, %s."
                .formatted(progress.done(), again));
      }
      throw e;
    }
  }

  private static boolean hasLeftOutKeys(RevertResult result) {
    return result.leftOut().skippedRanges() > 0 || result.leftOut().spared() > 0;
  }

  private static ExitCode exitCodeOf(RevertResult result) {
    if (hasLeftOutKeys(result)) {
      return ExitCode.CONFLICT;
    }
    return result.keys() == 0 ? ExitCode.NOT_FOUND : ExitCode.OK;
  }

  private static String whyNothing(VarveClient client, VarveRevert revert, RevertResult result) {
    if (result.leftAlone() > 0 || hasLeftOutKeys(result)) {
      return "no key differs, apart from those that were left out.";
    } else if (revert.isOfCommit()) {
      return "the commit changed no key"
          + (revert.range() == null ? "" : " of this range")
          + (revert.isInParts() ? ", or is undone already." : ".");
    }
    VarveScan range = Objects.requireNonNullElse(revert.range(), VarveScan.all());
    return client.keys(range.pageSize(1)).findAny().isPresent()
        ? "no key differs from revision " + result.revertedTo() + "."
        : "the range has no key now, and none to bring back. Check its spelling with varve ls.";
  }

  private static void tellLeftAlone(
      CommandContext context, VarveRevert revert, RevertResult result) {
    if (result.leftOut().spared() > 0) {
      context.tell(
          "Keys that were spared, because they were changed after the commit: "
              + result.leftOut().spared());
    }
    if (result.leftOut().partial()) {
      context.tell(
          "The commit may also have changed keys or jobs outside of this range or of your"
              + " rights. They were left alone.");
    }
    if (result.jobsLeftAlone()) {
      context.tell("The commit also added or acknowledged jobs. These jobs were left alone.");
    } else if (!revert.isOfCommit()) {
      QueueCommands.tellLeftOut(
          context,
          Objects.requireNonNullElse(revert.range(), VarveScan.all()),
          "A revert does not change");
    }
    if (result.leftAlone() > 0) {
      context.tell(
          "Keys that differ and were left alone, because they belong to etcd"
              + " leases, or were only renewed: "
              + result.leftAlone());
    }
  }

  /**
   * Asks the user to confirm a revert. If the range is written after the prompt, the revert fails,
   * because the user has not seen that write.
   */
  private static void confirm(
      CommandContext context,
      RevertOptions options,
      RevertResult plan,
      Consumer<RevertResult> preview) {
    if (plan.keys() > 1 && (options.isInParts || !plan.tooLarge())) {
      String effect =
          "This reverts %s keys: %s added, %s changed, %s removed."
              .formatted(plan.keys(), plan.added(), plan.changed(), plan.removed());
      preview.accept(plan);
      context.confirm(effect);
      if (options.since == null && options.commit == null) {
        options.since = plan.revision();
      }
    }
  }

  @Command(name = "show", description = "Shows one commit, and what it changed.")
  static void show(
      @Mixin CommandContext context,
      @Mixin Secrets.RevealOption reveal,
      @Parameters(paramLabel = "REVISION") long revision,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              description = "Only keys with this prefix.")
          @Nullable VarveKey prefix) {
    VarveClient client = context.client();
    VarveScan range = prefix == null ? VarveScan.all() : VarveScan.prefix(prefix);
    CommitInfo commit = client.commit(revision);
    MissingHistoryPolicy missing =
        tellMissing(context, client.changes(revision, range.pageSize(1)).limit(1));
    List<CommandOutput> changes =
        client
            .changes(revision, range, missing)
            .map(reveal.of(context::caller)::difference)
            .toList();
    context
        .printer()
        .one(CommandOutput.shown(commit, changes, missing == MissingHistoryPolicy.REFUSE));
  }

  /** The options of a revert besides its range. */
  static final class RevertOptions {
    @Mixin private AsOfOptions state = new AsOfOptions();

    @Option(
        names = "--commit",
        paramLabel = "N|FIRST..LAST",
        description =
            "Undo only the commit of this revision, or the commits of one import or load, which"
                + " share an author and a message. Fails if a key that they wrote has changed"
                + " since.")
    private @Nullable String commit;

    @Option(names = "--whole", description = "Revert every key instead of a range.")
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
                + " then not atomic. With --commit, spare the keys that have changed since.")
    private boolean isInParts;

    @Option(names = "--skip-missing", description = SKIP_MISSING)
    private boolean skipsMissing;

    @Option(
        names = "--force",
        description = "Also write Kubernetes objects whose revert is not safe.")
    private boolean isForced;

    private VarveRevert relaxed(VarveRevert strict) {
      VarveRevert skipping = skipsMissing ? strict.skippingMissing() : strict;
      VarveRevert forced = isForced ? skipping.forced() : skipping;
      return isInParts ? forced.inParts() : forced;
    }

    private VarveRevert revert(VarveScan range) {
      if (commit != null) {
        if (!state.isNow() || since != null) {
          throw CommandException.usage(
              "--commit cannot be combined with --revision, --at or --if-unchanged-since.");
        }
        return range.equals(VarveScan.all()) ? commits(commit) : commits(commit).within(range);
      }
      if (isWhole != range.equals(VarveScan.all())) {
        throw CommandException.usage(
            "Specify either keys (KEY, --prefix, --start or --end), or --whole to revert every key,"
                + " or --commit.");
      }
      HistoryPoint target = state.point();
      if (target == null) {
        throw CommandException.usage("Specify either --revision or --at: the state to go back to.");
      }
      return isWhole ? VarveRevert.whole(target) : VarveRevert.of(range, target);
    }

    private static VarveRevert commits(String text) {
      Matcher named = COMMITS.matcher(text);
      if (!named.matches()) {
        throw CommandException.usage(
            "--commit takes a revision such as 41, or two revisions such as 18..41.");
      }
      long last = Long.parseLong(named.group(2));
      return named.group(1) == null
          ? VarveRevert.commit(last)
          : VarveRevert.commits(Long.parseLong(named.group(1)), last);
    }

    private RevertResult send(
        VarveClient client, VarveRevert revert, Consumer<RevertResult> progress) {
      try {
        return client.revert(revert, since, progress);
      } catch (VarveException e) {
        if (since == null || !e.code().equals("PRECONDITION_FAILED")) {
          throw e;
        }
      }
      throw new CommandException(
          ExitCode.CONFLICT,
          "The revert was refused: the range was written after revision %s. See varve diff --from %s."
              .formatted(since, since));
    }
  }
}
