package io.varve.cli.output;

import io.varve.client.lock.LockStatus;
import io.varve.client.lock.VarveLock;
import io.varve.client.queue.JobInfo;
import io.varve.client.queue.QueueStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Formats the table rows for locks, queues and jobs. Output to a pipe shows timestamps, whereas
 * output to a terminal shows ages.
 */
public final class QueueViews {
  public static final List<String> LOCK_HEADER =
      List.of("LOCK", "HOLDER", "TOKEN", "HELD", "WAITERS");
  public static final List<String> QUEUE_HEADER =
      List.of("QUEUE", "DEPTH", "READY", "RUNNING", "DELAYED", "DEAD", "AGE");
  public static final List<String> JOB_HEADER = List.of("ID", "STATE", "FAILURES", "TIME", "VALUE");

  private static final int SHOWN_WAITERS = 3;
  private static final int SHOWN_CHARACTERS = 100;

  private QueueViews() {}

  public static CommandOutput lock(String name, LockStatus status, Instant now) {
    VarveLock.Holder holder = status.holder();
    List<String> waiters = status.waiters();
    ObjectNode json =
        JsonFields.of("name", name)
            .and("owner", holder == null ? null : holder.owner())
            .and("token", holder == null ? null : holder.token())
            .and("since", status.since())
            .and("expiresAt", status.expiresAt())
            .and("waiters", waiters);
    String start =
        CommandOutput.column(name)
            + '\t'
            + (holder == null
                ? "-\t-"
                : CommandOutput.column(holder.owner()) + '\t' + holder.token())
            + '\t';
    String first =
        CommandOutput.column(String.join(", ", waiters.stream().limit(SHOWN_WAITERS).toList()));
    String names =
        waiters.isEmpty() ? "" : " (" + first + (waiters.size() > SHOWN_WAITERS ? ", ...)" : ")");
    return new CommandOutput(
        json,
        start + time(status.since()) + '\t' + waiters.size(),
        () -> start + age(status.since(), now) + '\t' + waiters.size() + names);
  }

  public static CommandOutput queue(String name, QueueStatus status, Instant now) {
    ObjectNode json =
        JsonFields.of("name", name)
            .and("depth", status.depth())
            .and("ready", status.ready())
            .and("running", status.running())
            .and("delayed", status.delayed())
            .and("deadLetters", status.deadLetters())
            .and("oldest", status.oldest());
    String start =
        "%s\t%s\t%s\t%s\t%s\t%s\t"
            .formatted(
                CommandOutput.column(name),
                status.depth(),
                status.ready(),
                status.running(),
                status.delayed(),
                status.deadLetters());
    return new CommandOutput(
        json, start + time(status.oldest()), () -> start + age(status.oldest(), now));
  }

  /** Formats a job. The error is the last column in a pipe, and a second line on a terminal. */
  public static CommandOutput job(JobInfo job, boolean isSecret) {
    String state = job.state().name().toLowerCase(Locale.ROOT);
    JsonFields json =
        JsonFields.of("id", job.id())
            .and("state", state)
            .and("failures", job.failures())
            .and("time", job.time())
            .and("error", job.error());
    String start =
        "%s\t%s\t%s\t%s\t"
            .formatted(CommandOutput.column(job.id()), state, job.failures(), time(job.time()));
    // The message of an exception may have several lines, which a column would show as Base64.
    String error =
        CommandOutput.column(job.error() == null ? null : job.error().replaceAll("\\p{Cc}+", " "));
    if (isSecret) {
      return new CommandOutput(Secrets.masked(json), start + "(secret)\t" + error);
    }
    return new CommandOutput(
        json.and("value", job.value()),
        start + CommandOutput.shown(job.value()) + '\t' + error,
        () ->
            start
                + shortened(CommandOutput.oneLine(job.value()))
                + (job.error() == null ? "" : "\n    " + error));
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= SHOWN_CHARACTERS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARACTERS)) + "...";
  }

  private static String time(@Nullable Instant time) {
    return time == null ? "-" : time.toString();
  }

  private static String age(@Nullable Instant since, Instant now) {
    return since == null
        ? "-"
        : StatusViews.age(Math.max(0, Duration.between(since, now).toSeconds()));
  }
}
