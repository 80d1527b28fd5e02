package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.QueueViews;
import io.varve.client.DiscoveryResult;
import io.varve.client.JobInfo;
import io.varve.client.VarveClient;
import io.varve.client.VarveKey;
import io.varve.client.VarveQueue;
import io.varve.client.VarveValue;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that list locks and queues, and repair a queue. */
final class QueueCommands {
  private static final int SHOWN_FOLDERS = 5;

  private QueueCommands() {}

  /** An action on a queue; in lower case on the command line. */
  enum Action {
    JOBS,
    DEAD,
    ADD,
    REQUEUE,
    CANCEL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Where to look for locks or queues. */
  static final class SearchOptions {
    @Option(
        names = "--prefix",
        paramLabel = "PREFIX",
        description = "Search only keys with this prefix.")
    private String prefix = "";

    @Option(names = "--all", description = "Read every key, instead of skipping large folders.")
    private boolean readsAll;

    private void list(
        CommandContext context,
        List<String> header,
        Function<DiscoveryResult, List<String>> names,
        Function<String, CommandOutput> row) {
      DiscoveryResult found = context.client().discover(prefix, readsAll);
      if (context.printer().table(header, names.apply(found).stream().map(row)) == 0) {
        tell(
            context,
            "Found none. An idle lock and an empty queue have no keys, and are not listed.");
      }
      List<String> skipped = found.skipped();
      if (!skipped.isEmpty()) {
        tell(
            context,
            "Skipped these large folders: %s%s. Search a folder with --prefix, or add --all."
                .formatted(
                    String.join(", ", skipped.stream().limit(SHOWN_FOLDERS).toList()),
                    skipped.size() > SHOWN_FOLDERS
                        ? " and " + (skipped.size() - SHOWN_FOLDERS) + " more"
                        : ""));
      }
      VarveKey stop = found.stoppedAt();
      if (stop != null) {
        tell(
            context,
            "The search stopped at the key "
                + stop
                + ". Narrow the search with --prefix, or add --all.");
      }
    }
  }

  @Command(name = "locks", description = "Lists the locks with their holders and waiters.")
  static void locks(@Mixin CommandContext context, @Mixin SearchOptions search) {
    VarveClient client = context.client();
    search.list(
        context,
        QueueViews.LOCK_HEADER,
        DiscoveryResult::locks,
        name -> QueueViews.lock(name, client.lock(name).status(), Cli.usersClock().instant()));
  }

  @Command(
      name = "queues",
      description = "Lists the queues with their depth, dead letters and age.")
  static void queues(@Mixin CommandContext context, @Mixin SearchOptions search) {
    VarveClient client = context.client();
    search.list(
        context,
        QueueViews.QUEUE_HEADER,
        DiscoveryResult::queues,
        name -> QueueViews.queue(name, client.queue(name).status(), Cli.usersClock().instant()));
  }

  @Command(
      name = "queue",
      description = "Lists, adds, requeues and cancels the jobs of a queue.",
      customSynopsis = {
        "varve queue [OPTIONS] jobs|dead NAME [--limit N]",
        "       varve queue [OPTIONS] add NAME VALUE...",
        "       varve queue [OPTIONS] requeue NAME ID...|--all",
        "       varve queue [OPTIONS] cancel NAME ID..."
      })
  static ExitCode queue(
      @Mixin CommandContext context,
      @Mixin MessageOption message,
      @Parameters(index = "0", paramLabel = "ACTION", description = "${COMPLETION-CANDIDATES}.")
          Action action,
      @Parameters(
              index = "1",
              paramLabel = "NAME",
              description = "The name of the queue, such as queues/mail.")
          String name,
      @Parameters(
              index = "2..*",
              arity = "0..*",
              paramLabel = "ID|VALUE",
              description = "The ids of jobs, or the values to add.")
          @Nullable List<String> arguments,
      @Option(names = "--all", description = "Requeue every dead letter.") boolean isAll,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "20",
              description =
                  "Maximum number of jobs to list (default: ${DEFAULT-VALUE}; at most 1000).")
          int limit) {
    List<String> words = arguments == null ? List.of() : arguments;
    boolean lists = action == Action.JOBS || action == Action.DEAD;
    if (words.isEmpty() != (lists || isAll) || (isAll && action != Action.REQUEUE)) {
      throw new CommandException(
          ExitCode.USAGE,
          "Write: varve queue %s NAME%s"
              .formatted(
                  action,
                  switch (action) {
                    case JOBS, DEAD -> "";
                    case ADD -> " VALUE...";
                    case REQUEUE -> " ID..., or --all in place of the ids";
                    case CANCEL -> " ID...";
                  }));
    }
    VarveQueue queue = message.client(context).queue(name);
    return switch (action) {
      case JOBS -> list(context, queue.jobs(limit), limit, "jobs");
      case DEAD -> list(context, queue.deadLetters(limit), limit, "dead letters");
      case ADD -> add(context, queue, words);
      case REQUEUE ->
          isAll
              ? print(context, "requeued", queue.requeueAll(), 0)
              : change(context, words, queue::requeue, "requeued", "dead letter");
      case CANCEL -> change(context, words, queue::cancel, "canceled", "job or dead letter");
    };
  }

  private static ExitCode list(CommandContext context, List<JobInfo> jobs, int limit, String kind) {
    if (context.printer().table(QueueViews.JOB_HEADER, jobs.stream().map(QueueViews::job)) == 0) {
      tell(context, "The queue has no " + kind + '.');
    } else if (jobs.size() == limit) {
      tell(context, "These are the first %s %s; see --limit.".formatted(limit, kind));
    }
    return ExitCode.OK;
  }

  private static ExitCode add(CommandContext context, VarveQueue queue, List<String> values) {
    var _ =
        context
            .printer()
            .all(
                values.stream()
                    .map(
                        value ->
                            CommandOutput.of(
                                CommandOutput.object()
                                    .put("id", queue.add(VarveValue.text(value))))));
    return ExitCode.OK;
  }

  private static ExitCode change(
      CommandContext context,
      List<String> ids,
      Predicate<String> change,
      String done,
      String kind) {
    List<String> missing = ids.stream().filter(change.negate()).toList();
    missing.forEach(id -> tell(context, "The queue has no " + kind + ' ' + id + '.'));
    return print(context, done, ids.size() - missing.size(), missing.size());
  }

  private static ExitCode print(CommandContext context, String done, long jobs, int missing) {
    context.printer().one(CommandOutput.of(CommandOutput.object().put(done, jobs)));
    return missing == 0 ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  private static void tell(CommandContext context, String message) {
    context.shell().err().println(KeyEscaping.forTerminal(message));
  }
}
