package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.Plurals;
import io.varve.cli.output.Printer;
import io.varve.cli.output.Secrets;
import io.varve.cli.release.DocumentSyntax;
import io.varve.cli.release.KeyDirectory;
import io.varve.cli.release.Plan;
import io.varve.cli.release.Rollout;
import io.varve.cli.release.RolloutOptions;
import io.varve.client.ConditionalTransaction;
import io.varve.client.VarveClient;
import io.varve.client.VarveCondition;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.TagInfo;
import io.varve.client.report.VarveReport;
import io.varve.client.report.VarveReports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** The commands that release a directory of configuration, and show who runs on what. */
final class ApplyCommands {
  private static final List<String> COLUMNS =
      List.of(
          "caller", "instance", "state", "revision", "runsOn", "prefixes", "ageSeconds", "reason");

  private ApplyCommands() {}

  @Command(
      name = "apply",
      description = "Makes a prefix equal to a directory, in one commit.",
      footer =
          "Exits with 3 if --dry-run finds a difference or the change is rejected, with 5 if"
              + " instances do not answer, and with 6 if they need a restart.")
  static ExitCode apply(
      @Mixin CommandContext context,
      @Mixin ApplyOptions options,
      @Mixin RolloutOptions rollout,
      @Mixin MessageOption message,
      @Mixin ConfirmOption confirmation,
      @Mixin Secrets.RevealOption reveal,
      @Parameters(paramLabel = "DIR", description = "A directory with a file for each key.")
          Path directory,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              required = true,
              description = "The prefix, which ends with a slash.")
          VarveKey prefix)
      throws IOException, InterruptedException {
    var _ = rollout.check();
    VarveScan range = VarveScan.prefix(prefix);
    Plan plan = options.plan(context, new KeyDirectory(directory, prefix));
    CommandOutput shown = plan.show(context.client(), reveal.of(context::caller));
    Printer printer = context.printer();
    if (printer.isText() || options.isDryRun) {
      printer.one(shown);
    }
    if (options.isDryRun) {
      return plan.differences().isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
    }
    boolean needsTag = options.needsTag(context.client(), range, plan);
    if (!plan.differences().isEmpty() && confirmation.asks(context)) {
      context.confirm("This writes " + Plurals.keys(plan.differences().size()) + " in one commit.");
    }
    VarveClient client =
        context
            .client()
            .withMessage(
                Plan.MARK
                    + Objects.requireNonNullElse(
                        message.text(), Plurals.keys(plan.differences().size())));
    Rollout.Result result =
        context.rollout(range, rollout).run(() -> options.commit(client, range, plan));
    ((ObjectNode) result.output().json()).setAll((ObjectNode) shown.json());
    printer.one(result.output());
    if (needsTag && (result.exitCode() == ExitCode.OK || result.exitCode() == ExitCode.RESTART)) {
      var _ =
          message
              .client(context)
              .tags(range)
              .create(Objects.requireNonNull(options.tag), HistoryPoint.of(result.revision()));
    }
    return result.exitCode();
  }

  @Command(
      name = "instances",
      description =
          "Lists the running instances, and the revisions that they have applied or rejected.")
  static void instances(@Mixin CommandContext context, @Mixin RangeOptions range) {
    VarveReports.Listing listing = context.client().reports().list(range.scan(context));
    long count =
        context
            .printer()
            .elements(COLUMNS, listing.reports().stream().map(ApplyCommands::instance));
    if (count == 0) {
      throw new CommandException(
          ExitCode.NOT_FOUND, "No instance has reported on these keys in the last 30 s.");
    } else if (!listing.complete()) {
      context.tell("The server has just begun to collect reports, so some may be missing.");
    }
  }

  private static ObjectNode instance(VarveReports.Received received) {
    VarveReport report = received.report();
    return JsonFields.of("caller", received.caller())
        .and("instance", report.instance())
        .and("state", report.state())
        .and("revision", report.revision())
        .and("runsOn", report.appliedRevision())
        .and("prefixes", report.prefixes())
        .and("ageSeconds", received.age().toSeconds())
        .and("reason", report.reason());
  }

  /** The options of {@code apply} alone. */
  static final class ApplyOptions {
    @Mixin private DocumentSyntax.CheckOption syntax = new DocumentSyntax.CheckOption();

    @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
    private boolean isDryRun;

    @Option(
        names = "--force",
        description = "Accept an empty directory, which deletes every key of the prefix.")
    private boolean isForced;

    @Option(
        names = "--tag",
        paramLabel = "NAME",
        description = "Tag the new state, unless it is rejected or gets no answer.")
    private @Nullable String tag;

    @Option(
        names = "--if-unchanged-since",
        paramLabel = "N",
        description =
            "Fail if the prefix was written after this revision, such as the revision of a dry"
                + " run.")
    private @Nullable Long since;

    private Plan plan(CommandContext context, KeyDirectory directory) throws IOException {
      KeyDirectory.Listing listing = directory.list();
      listing.leftOut().forEach(name -> context.tell("Left out, as hidden or a leftover: " + name));
      SortedMap<VarveKey, Path> files = listing.files();
      VarveClient client = context.client();
      long revision = AsOfOptions.newestRevision(client);
      Plan plan =
          Plan.of(
              files,
              client
                  .at(revision)
                  .scan(VarveScan.prefix(directory.prefix()))
                  .filter(
                      entry ->
                          files.containsKey(entry.key())
                              || !listing.spared().contains(entry.key())),
              revision,
              syntax,
              client.admin().limits());
      if (files.isEmpty() && !plan.differences().isEmpty() && !isForced) {
        throw CommandException.usage(
            "%s has no files. To delete the %s of the prefix, add --force."
                .formatted(directory.root(), Plurals.keys(plan.differences().size())));
      }
      return plan;
    }

    /**
     * Returns whether the tag is still to be created. A job that runs again finds its own tag, and
     * any other tag of that name ends the command before it writes.
     */
    private boolean needsTag(VarveClient client, VarveScan range, Plan plan) {
      if (tag == null) {
        return false;
      }
      TagInfo existing;
      try {
        existing = client.tags(range).get(tag);
      } catch (VarveException e) {
        if (e.code().equals("TAG_NOT_FOUND")) {
          return true;
        }
        throw e;
      }
      if (!plan.differences().isEmpty()
          || client
              .diffKeys(
                  range, HistoryPoint.of(existing.revision()), HistoryPoint.of(plan.revision()))
              .findAny()
              .isPresent()) {
        throw new CommandException(
            ExitCode.CONFLICT,
            "Nothing was written: the tag %s already names revision %s. Choose another name, or leave out --tag."
                .formatted(tag, existing.revision()));
      }
      return false;
    }

    private Rollout.Change commit(VarveClient client, VarveScan range, Plan plan) {
      if (plan.differences().isEmpty()) {
        return new Rollout.Change(plan.revision(), false);
      }
      long planned = since == null ? plan.revision() : Math.min(since, plan.revision());
      ConditionalTransaction.Result done =
          client.run(
              new ConditionalTransaction(
                  List.of(VarveCondition.unchangedSince(range, planned)),
                  plan.operations(),
                  List.of(),
                  null));
      if (!done.succeeded()) {
        throw new CommandException(
            ExitCode.CONFLICT,
            "Nothing was written: the prefix has changed after revision %s. Make a new plan."
                .formatted(planned));
      }
      return new Rollout.Change(done.revision(), true);
    }
  }
}
