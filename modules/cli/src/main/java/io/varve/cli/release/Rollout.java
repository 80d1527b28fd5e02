package io.varve.cli.release;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.Secrets;
import io.varve.cli.release.Tally.Answer;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.admin.CallerInfo;
import io.varve.client.history.CommitSummary;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.VarveRevert;
import io.varve.client.report.VarveReports;
import java.io.IOException;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Commits a change, has the instances and a check judge it, and takes it back if they reject it.
 * Everything is done with the writer's own rights. Runs once.
 */
public final class Rollout {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** After the first rejection, the other instances have this long to answer. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  private static final Duration MAX_WAIT_FOR_REVERT = Duration.ofSeconds(15);
  private static final int MAX_MESSAGE_BYTES = 256;
  private static final Pattern REVERT_MESSAGE =
      Pattern.compile("Revert revision ([1-9]\\d{0,17}): ");

  private final VarveClient client;
  private final VarveScan scope;
  private final RolloutOptions options;
  private final PrintStream err;
  private final String connection;
  private final ObjectNode json = new JsonFields();
  private final StringJoiner story = new StringJoiner("; ");
  private Set<String> judges = Set.of();
  private boolean isOvertaken;

  /** What the user must know if the command ends now; empty for nothing. */
  private final AtomicReference<String> farewell = new AtomicReference<>("");

  /**
   * A revision of the scope. If it is not new, it is the unchanged present, which is judged but
   * never reverted.
   */
  public record Change(long revision, boolean isNew) {}

  /** How the rollout has ended. */
  public record Result(ExitCode exitCode, long revision, CommandOutput output) {}

  /**
   * Creates a rollout of the keys in {@code scope}. {@code connection} has the options with which a
   * printed command reaches the same server.
   */
  public Rollout(
      VarveClient client,
      VarveScan scope,
      RolloutOptions options,
      PrintStream err,
      String connection) {
    this.client = client;
    this.scope = scope;
    this.options = options;
    this.err = err;
    this.connection = connection;
  }

  /** Checks what can be checked beforehand, and then runs {@code write}. */
  public Result run(Supplier<Change> write) throws IOException, InterruptedException {
    if (options.waits) {
      judges = judges();
    }
    VarveScan tagged = options.movedTag == null ? scope : rangeOfTag(options.movedTag);
    Thread onSignal = new Thread(this::sayFarewell, "rollout-interrupted");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      Change change = commit(write);
      ExitCode verdict = options.check() ? judge(change) : ExitCode.OK;
      if (verdict == ExitCode.OK) {
        farewell.set("");
        verdict = options.check() ? accept(change.revision, tagged) : verdict;
      } else if (verdict == ExitCode.CONFLICT && !change.isNew) {
        tellOfEarlierChange();
      } else if (verdict == ExitCode.CONFLICT && options.reverts) {
        revert(change.revision);
      }
      String text = (change.isNew ? "revision: " + change.revision + "\n" : "") + story;
      return new Result(
          verdict,
          change.revision,
          new CommandOutput(json.put("summary", story.toString()), text.strip()));
    } finally {
      sayFarewell();
      try {
        Runtime.getRuntime().removeShutdownHook(onSignal);
      } catch (IllegalStateException _) {
        // The process is ending, and the hook has nothing left to do.
      }
    }
  }

  private void sayFarewell() {
    String text = farewell.getAndSet("");
    if (!"".equals(text)) {
      err.println(text);
    }
  }

  private Set<String> judges() {
    List<String> reporting =
        client.reports().list(scope).reports().stream()
            .map(VarveReports.Received::caller)
            .distinct()
            .toList();
    CallerInfo writer = client.admin().caller();
    if (writer.id().isEmpty()) {
      return Set.of(writer.author());
    } else if (options.judges.isEmpty()
        || options.judges.stream().anyMatch(judge -> !judge.contains(":"))) {
      throw CommandException.usage(
          "Nothing was written. Any reader can send a report, so name the callers whose reports"
              + " count, as in --judge token:accounts. Reporting now: "
              + (reporting.isEmpty() ? "none" : String.join(", ", reporting))
              + ".");
    }
    return Set.copyOf(options.judges);
  }

  /**
   * Returns the prefix of the tag that covers the scope, or the scope's own prefix for a new tag.
   */
  private VarveScan rangeOfTag(String name) {
    try {
      VarveKey prefix = client.tags(scope).get(name).prefix();
      return prefix == null ? VarveScan.all() : VarveScan.prefix(prefix);
    } catch (VarveException e) {
      if (scope.prefix() == null || !e.code().equals("TAG_NOT_FOUND")) {
        throw e;
      }
      return scope;
    }
  }

  private Change commit(Supplier<Change> write) {
    farewell.set(
        "The change may be committed. Find its revision with varve log, and undo it with: varve"
            + " revert --commit REVISION"
            + connection);
    try {
      Change change = write.get();
      json.put("revision", change.revision);
      farewell.set(
          change.isNew
              ? "Revision %s is committed. To undo it: varve revert --commit %1$s%s"
                  .formatted(change.revision, connection)
              : "");
      return change;
    } catch (RuntimeException e) {
      if (!(e instanceof UnknownOutcomeException)) {
        farewell.set("");
      }
      throw e;
    }
  }

  private ExitCode judge(Change change) throws IOException, InterruptedException {
    ExitCode verdict = ExitCode.OK;
    if (options.waits) {
      Tally tally = await(change, options.timeout);
      story.add(tally.toString());
      isOvertaken = tally.isOvertaken();
      Stream.of(Answer.values())
          .forEach(answer -> json.put(answer.name().toLowerCase(Locale.ROOT), tally.count(answer)));
      if (tally.count(Answer.REJECTED) > 0) {
        return ExitCode.CONFLICT;
      }
      verdict =
          !tally.isSettled()
              ? ExitCode.UNAVAILABLE
              : tally.count(Answer.RESTART) > 0 ? ExitCode.RESTART : ExitCode.OK;
    }
    return options.check == null || passes(options.check) ? verdict : ExitCode.CONFLICT;
  }

  private Tally await(Change change, Duration timeout) throws InterruptedException {
    Map<String, Long> lastChanges = new HashMap<>();
    Function<String, Long> lastChangeOfPrefix =
        prefix ->
            scope
                .intersection(VarveScan.prefix(prefix))
                .map(range -> lastChange(range, change.revision))
                .orElse(0L);
    var tally =
        new Tally(
            judges,
            report ->
                report.prefixes().stream()
                    .mapToLong(prefix -> lastChanges.computeIfAbsent(prefix, lastChangeOfPrefix))
                    .filter(revision -> !change.isNew || revision == change.revision)
                    .max());
    long startNanos = System.nanoTime();
    Duration limit = timeout;
    while (true) {
      try {
        tally.add(client.reports().list(scope));
      } catch (VarveException e) {
        if (ExitCode.of(e) != ExitCode.UNAVAILABLE) {
          throw e;
        }
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      if (tally.count(Answer.REJECTED) > 0) {
        limit = Collections.min(List.of(limit, waited.plus(GRACE)));
      }
      if (tally.isSettled() || waited.compareTo(limit) >= 0) {
        return tally;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** Returns the last revision up to {@code newest} that has changed a key of the range, or 0. */
  private long lastChange(VarveScan range, long newest) {
    return client
        .logWithRenewals(range.pageSize(2))
        .mapToLong(CommitSummary::revision)
        .filter(revision -> revision <= newest)
        .findFirst()
        .orElse(0);
  }

  private boolean passes(String command) throws IOException, InterruptedException {
    Process check = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
    check.getOutputStream().close();
    Thread output =
        Thread.ofPlatform().daemon().start(() -> check.inputReader().lines().forEach(err::println));
    boolean hasEnded = check.waitFor(options.timeout);
    if (!hasEnded) {
      Stream.concat(Stream.of(check.toHandle()), check.descendants())
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
    output.join(GRACE);
    boolean hasPassed = hasEnded && check.exitValue() == 0;
    story.add(
        hasPassed
            ? "the check passed"
            : hasEnded
                ? "the check failed with exit code " + check.exitValue()
                : "the check did not end in time");
    json.put("checkPassed", hasPassed);
    return hasPassed;
  }

  /**
   * An instance may have skipped this revision for a later revision, so its answer counts only if
   * there is no later revision.
   */
  private ExitCode accept(long revision, VarveScan tagged) {
    long last = lastChange(tagged, Long.MAX_VALUE);
    if (last > revision) {
      story.add(
          "but revision "
              + last
              + " has changed the range meanwhile, so the answers may be about that revision");
      return ExitCode.CONFLICT;
    }
    if (isOvertaken) {
      story.add("but an instance rejects a later change, so it may still need a restart");
      return ExitCode.CONFLICT;
    }
    if (options.movedTag != null) {
      var _ = client.tags(tagged).move(options.movedTag, HistoryPoint.of(revision));
      story.add("moved the tag " + options.movedTag);
    }
    return ExitCode.OK;
  }

  /**
   * The rejected state is from an earlier commit, such as that of a run without an answer. That
   * commit may also be an old and good release, so only the user can decide to revert it.
   */
  private void tellOfEarlierChange() {
    if (options.reverts) {
      story.add("NOT reverted, because this run has changed nothing");
    }
    farewell.set(
        "The rejected state is from an earlier commit, and stays. Find its revision with varve log,"
            + " and undo it with: varve revert --commit REVISION"
            + connection);
  }

  /** Returns the revision that a rollout has reverted in a commit with this message, if any. */
  static Optional<Long> revertedBy(@Nullable String message) {
    return Optional.ofNullable(message)
        .map(REVERT_MESSAGE::matcher)
        .filter(Matcher::lookingAt)
        .map(found -> Long.valueOf(found.group(1)));
  }

  private void revert(long revision) throws InterruptedException {
    VarveRevert undo = VarveRevert.commit(revision).within(scope);
    long reverted;
    try {
      reverted =
          client
              .withMessage(shortened("Revert revision " + revision + ": " + story))
              .revert(undo)
              .revision();
    } catch (VarveException e) {
      if (e.status() == HttpURLConnection.HTTP_PRECON_FAILED) {
        farewell.set("");
        story.add("NOT reverted, because a later commit has changed the same keys");
      } else {
        story.add("the revert has failed: " + e.getMessage());
      }
      return;
    }
    farewell.set("");
    json.put("revertedAs", reverted);
    story.add("reverted as revision " + reverted);
    var secrets = new Secrets(client.admin().caller().secrets());
    if (client
        .changes(reverted, scope)
        .anyMatch(each -> each.after() != null && secrets.hides(each.key()))) {
      story.add("the revert has brought back an older secret");
    }
    if (options.waits) {
      Tally after =
          await(
              new Change(reverted, true),
              Collections.min(List.of(options.timeout, MAX_WAIT_FOR_REVERT)));
      if (after.count(Answer.REJECTED) + after.count(Answer.SILENT) > 0) {
        story.add("after the revert: " + after);
      }
    }
  }

  private static String shortened(String message) {
    CharBuffer text = CharBuffer.wrap(message);
    var _ =
        StandardCharsets.UTF_8
            .newEncoder()
            .encode(text, ByteBuffer.allocate(MAX_MESSAGE_BYTES), true);
    return message.substring(0, text.position());
  }
}
