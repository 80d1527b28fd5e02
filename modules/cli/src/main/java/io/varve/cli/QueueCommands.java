package io.varve.cli;

import io.varve.cli.migration.QueueMigration;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.QueueViews;
import io.varve.cli.output.Secrets;
import io.varve.client.VarveClient;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.queue.JobInfo;
import io.varve.client.queue.VarveQueue;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that list locks and queues, and repair a queue. */
final class QueueCommands {

  private QueueCommands() {}

  /** An action on a queue; in lower case on the command line. */
  enum Action {
    JOBS,
    DEAD,
    ADD,
    REQUEUE,
    CANCEL,
    TAKE_BACK,
    MIGRATE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Where to look for locks or queues. */
  static final class SearchOptions {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only names with this prefix.")
    private String prefix = "";

    private <T> void list(
        CommandContext context,
        List<String> header,
        Function<String, Map<String, T>> read,
        BiFunction<String, T, CommandOutput> row) {
      Stream<CommandOutput> rows =
          read.apply(prefix).entrySet().stream()
              .map(each -> row.apply(each.getKey(), each.getValue()));
      if (context.printer().table(header, rows) == 0) {
        context.tell("Found none. An idle lock and an empty queue are not listed.");
      }
    }
  }

  @Command(name = "locks", description = "Lists the locks with their holders and waiters.")
  static void locks(@Mixin CommandContext context, @Mixin SearchOptions search) {
    VarveClient client = context.client();
    search.list(
        context,
        QueueViews.LOCK_HEADER,
        client::locks,
        (name, status) -> QueueViews.lock(name, status, Cli.usersClock().instant()));
  }

  @Command(
      name = "queues",
      description = "Lists the queues with their depth, dead letters and age.")
  static void queues(@Mixin CommandContext context, @Mixin SearchOptions search) {
    VarveClient client = context.client();
    search.list(
        context,
        QueueViews.QUEUE_HEADER,
        client::queues,
        (name, status) -> QueueViews.queue(name, status, Cli.usersClock().instant()));
  }

  @Command(
      name = "queue",
      description =
          "Lists, adds, requeues, cancels and takes back the jobs of a queue. "
              + QueueMigration.HELP,
      customSynopsis = {
        "varve queue [OPTIONS] jobs|dead NAME [--limit N]",
        "       varve queue [OPTIONS] add NAME VALUE...",
        "       varve queue [OPTIONS] requeue NAME ID...|--all",
        "       varve queue [OPTIONS] cancel NAME ID...",
        "       varve queue [OPTIONS] take-back NAME ID...|--caller CALLER",
        "       varve queue [OPTIONS] migrate NAME"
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
              names = "--caller",
              paramLabel = "CALLER",
              description =
                  "Take back every job that this caller has claimed, such as token:mailer.")
          @Nullable String caller,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "20",
              description =
                  "Maximum number of jobs to list (default: ${DEFAULT-VALUE}; at most 1000).")
          int limit,
      @Mixin Secrets.RevealOption reveal) {
    List<String> words = arguments == null ? List.of() : arguments;
    boolean lists = action == Action.JOBS || action == Action.DEAD;
    if (words.isEmpty() != (lists || isAll || caller != null || action == Action.MIGRATE)
        || (isAll && action != Action.REQUEUE)
        || (caller != null && action != Action.TAKE_BACK)) {
      throw CommandException.usage(
          "Write: varve queue %s NAME%s"
              .formatted(
                  action,
                  switch (action) {
                    case JOBS, DEAD, MIGRATE -> "";
                    case ADD -> " VALUE...";
                    case REQUEUE -> " ID..., or --all in place of the ids";
                    case CANCEL -> " ID...";
                    case TAKE_BACK -> " ID..., or --caller in place of the ids";
                  }));
    }
    VarveQueue queue = message.client(context).queue(name);
    boolean isSecret = lists && reveal.of(context::caller).hides(VarveKey.of(name));
    return switch (action) {
      case JOBS -> list(context, queue.jobs(limit), limit, "jobs", isSecret);
      case DEAD -> list(context, queue.deadLetters(limit), limit, "dead letters", isSecret);
      case ADD -> add(context, queue, words);
      case MIGRATE ->
          migrate(
              context, new QueueMigration(message.client(context), name, Cli.usersClock()).run());
      case REQUEUE ->
          isAll
              ? print(context, "requeued", queue.requeueAll(), 0)
              : change(context, words, queue::requeue, "requeued", "dead letter");
      case CANCEL -> change(context, words, queue::cancel, "canceled", "job or dead letter");
      case TAKE_BACK ->
          caller == null
              ? change(context, words, queue::takeBack, "takenBack", "running job")
              : takeBackFrom(context, queue, caller);
    };
  }

  private static ExitCode takeBackFrom(CommandContext context, VarveQueue queue, String caller) {
    long jobs = queue.takeBackFrom(caller);
    if (jobs == 0) {
      context.tell("The queue has no job that " + caller + " has claimed.");
    }
    return print(context, "takenBack", jobs, jobs == 0 ? 1 : 0);
  }

  private static ExitCode list(
      CommandContext context, List<JobInfo> jobs, int limit, String kind, boolean isSecret) {
    context
        .printer()
        .table(QueueViews.JOB_HEADER, jobs.stream().map(job -> QueueViews.job(job, isSecret)));
    if (jobs.isEmpty()) {
      context.tell("The queue has no " + kind + '.');
    } else if (jobs.size() == limit) {
      context.tell("These are the first %s %s; see --limit.".formatted(limit, kind));
    }
    return ExitCode.OK;
  }

  private static ExitCode migrate(CommandContext context, QueueMigration.Result result) {
    context.print(
        JsonFields.of("jobs", result.jobs())
            .and("deadLetters", result.deadLetters())
            .and("claimed", result.claimed()));
    String notice = result.notice();
    if (notice != null) {
      context.tell(notice);
    }
    return result.claimed() == 0 ? ExitCode.OK : ExitCode.CONFLICT;
  }

  private static ExitCode add(CommandContext context, VarveQueue queue, List<String> values) {
    Stream<String> ids = values.stream().map(value -> queue.add(VarveValue.text(value)));
    context.printer().all(ids.map(id -> CommandOutput.of(JsonFields.of("id", id))));
    return ExitCode.OK;
  }

  private static ExitCode change(
      CommandContext context,
      List<String> ids,
      Predicate<String> change,
      String done,
      String kind) {
    List<String> missing = ids.stream().filter(change.negate()).toList();
    missing.forEach(id -> context.tell("The queue has no " + kind + ' ' + id + '.'));
    return print(context, done, ids.size() - missing.size(), missing.size());
  }

  private static ExitCode print(CommandContext context, String done, long jobs, int missing) {
    context.print(JsonFields.of(done, jobs));
    return missing == 0 ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  /** Names the queues whose names lie in a range, after a command that concerns only keys. */
  static void tellLeftOut(CommandContext context, VarveScan range, String fact) {
    List<String> names = context.client().queuesLeftOutOf(range);
    if (!names.isEmpty()) {
      context.tell(fact + " the jobs of these queues: " + String.join(", ", names));
    }
  }
}
