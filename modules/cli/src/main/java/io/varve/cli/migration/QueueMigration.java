package io.varve.cli.migration;

import io.varve.client.ConditionalTransaction;
import io.varve.client.VarveClient;
import io.varve.client.VarveCondition;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Moves the jobs of a queue of version 0.4.0, which were keys below {@code NAME/_}, into the queue
 * of that name. Each job moves in one transaction, so a run can be interrupted and repeated. A job
 * keeps its order, its delay and the error of a dead letter, and gets a new id and all its
 * attempts.
 */
public record QueueMigration(VarveClient client, String queue, InstantSource clock) {
  /** The sentence about this command in the help of {@code varve queue}. */
  public static final String HELP = "migrate moves the jobs of version 0.4.0 into it.";

  /** The value of a claim that stood for a delay. */
  private static final String DELAYED = "delayed";

  /**
   * The numbers of jobs and dead letters that were moved, and of jobs that were left to their
   * workers.
   */
  public record Result(long jobs, long deadLetters, long claimed) {
    /** Returns what the user must know besides the numbers, or null. */
    public @Nullable String notice() {
      if (claimed > 0) {
        return "Claimed jobs were not moved. Stop the workers of version 0.4.0, and run this"
            + " command again when their leases have expired.";
      }
      return jobs + deadLetters == 0 ? "Found no job of version 0.4.0 under this name." : null;
    }
  }

  /** Moves all jobs that no worker has claimed. Throws {@link VarveException}. */
  public Result run() {
    long jobs = moveAll("jobs", this::moveJob);
    long deadLetters = moveAll("dead", this::moveDeadLetter);
    return new Result(jobs, deadLetters, client.count(VarveScan.prefix(key("jobs", ""))));
  }

  private long moveAll(String folder, BiPredicate<String, VarveEntry> move) {
    String prefix = key(folder, "");
    try (Stream<VarveEntry> entries = client.scan(VarveScan.prefix(prefix))) {
      return entries
          .filter(entry -> move.test(entry.key().text().substring(prefix.length()), entry))
          .count();
    }
  }

  private boolean moveJob(String id, VarveEntry job) {
    if (move(id, job, VarveCondition.absent(key("claims", id)), Duration.ZERO, null)) {
      return true;
    }
    return client
        .get(key("claims", id))
        .filter(claim -> claim.text().equals(DELAYED))
        .filter(claim -> move(id, job, VarveCondition.unchanged(claim), delayLeft(claim), null))
        .isPresent();
  }

  private Duration delayLeft(VarveEntry claim) {
    Instant now = clock.instant();
    return claim
        .value()
        .expiresAt()
        .filter(now::isBefore)
        .map(end -> Duration.between(now, end))
        .orElse(Duration.ZERO);
  }

  private boolean moveDeadLetter(String id, VarveEntry letter) {
    String error = client.get(key("errors", id)).map(QueueMigration::errorIn).orElse("");
    return move(id, letter, VarveCondition.absent(key("claims", id)), Duration.ZERO, error);
  }

  private static String errorIn(VarveEntry record) {
    try {
      return JsonMapper.shared().readTree(record.value().bytes()).path("error").stringValue("");
    } catch (JacksonException _) {
      return ""; // any client could write that key
    }
  }

  private boolean move(
      String id,
      VarveEntry job,
      VarveCondition isUnclaimed,
      Duration delay,
      @Nullable String error) {
    return client
        .run(
            ConditionalTransaction.when(VarveCondition.unchanged(job), isUnclaimed)
                .then(
                    new VarveOperation.Enqueue(queue, job.value(), delay, error),
                    new VarveOperation.Delete(job.key()),
                    VarveOperation.delete(key("claims", id)),
                    VarveOperation.delete(key("errors", id)),
                    VarveOperation.delete(key("deliveries", id)),
                    VarveOperation.delete(key("deliveries", id + "/attempts"))))
        .succeeded();
  }

  private String key(String folder, String id) {
    return queue + "/_" + folder + '/' + id;
  }
}
