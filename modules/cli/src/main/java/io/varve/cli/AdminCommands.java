package io.varve.cli;

import io.varve.cli.formats.StrictJsonReader;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.Printer;
import io.varve.cli.output.StatusViews;
import io.varve.client.ForbiddenException;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.admin.CheckpointInfo;
import io.varve.client.admin.HoldInfo;
import io.varve.client.admin.HotKey;
import io.varve.client.admin.MirrorInfo;
import io.varve.client.admin.PruneOptions;
import io.varve.client.admin.VarveAdmin;
import io.varve.client.admin.VerificationReport;
import io.varve.client.internal.TextReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The commands that operate a server. Most of these commands require the role operator or admin.
 */
final class AdminCommands {
  private static final int HOT_KEYS = 10;

  /** Clears the terminal and moves the cursor to its upper left corner. */
  private static final byte[] CLEAR = "\033[H\033[2J".getBytes(StandardCharsets.US_ASCII);

  /** The JSON pointers of the status fields that {@code top} includes in its JSON output. */
  private static final List<String> TOP =
      List.of(
          "/state",
          "/revision",
          "/durableRevision",
          "/transactions/perSecond",
          "/transactions/committedPerSecond",
          "/transactions/successRatio",
          "/transactions/p50Ms",
          "/transactions/p99Ms",
          "/activeTransactions",
          "/openSnapshots",
          "/lag/revisions",
          "/lag/seconds",
          "/memtableBytes",
          "/logBytes",
          "/sstBytes",
          "/diskFreeBytes");

  private static final List<String> CHECKPOINT_COLUMNS =
      List.of("id", "revision", "keys", "bytes", "createdAt", "origin");
  private static final List<String> HOLD_COLUMNS = List.of("id", "revision", "expiresAt", "label");
  private static final List<String> MIRROR_COLUMNS =
      List.of("name", "state", "revision", "lag", "reason");

  private AdminCommands() {}

  /** An action on checkpoints or holds; in lower case on the command line. */
  enum Action {
    LS,
    NEW,
    RM;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The arguments that {@code checkpoint} and {@code hold} share. */
  static final class ActionArguments {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "ACTION",
        defaultValue = "ls",
        description = "${COMPLETION-CANDIDATES} (default: ls).")
    private Action action = Action.LS;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "ID",
        description = "The id to remove; required for rm.")
    private @Nullable String id;
  }

  /** An action on mirrors; in lower case on the command line. */
  enum MirrorAction {
    LS,
    PAUSE,
    RESUME,
    RESYNC,
    DETACH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Command(name = "status", description = "Shows the status of the store.")
  static void status(@Mixin CommandContext context) {
    ObjectNode status = JsonFields.parse(context.admin().status().json());
    Printer printer = context.printer();
    if (printer.isPretty()) {
      printer.one(new CommandOutput(status, StatusViews.status(status)));
      return;
    } else if (printer.isText()) {
      status.remove("limits");
      if (status.path("health") instanceof ObjectNode health) {
        health.set("problems", lineForEach(health.path("problems")));
      }
      if (status.path("retention") instanceof ObjectNode retention) {
        retention.set("rules", lineForEach(retention.path("rules")));
      }
    }
    printer.one(CommandOutput.of(status));
  }

  private static ObjectNode lineForEach(JsonNode elements) {
    ObjectNode lines = new JsonFields();
    elements.forEach(
        each ->
            lines.put(
                String.valueOf(lines.size()),
                each.isString() ? each.stringValue() : CommandOutput.element(each).text()));
    return lines;
  }

  @Command(
      name = "prune",
      description = {
        "Removes old versions now, by the retention rules or by the --keep options.",
        "The --keep options apply to keys under a retention rule only if you name"
            + " those keys with KEY or --prefix.",
        "Pruned values stay in files for a while, and in the logs of followers. To"
            + " remove every copy, use erase."
      })
  static void prune(
      @Mixin CommandContext context,
      @Mixin KeyOrPrefix named,
      @Option(
              names = "--keep-age",
              paramLabel = "DURATION",
              description = "Keep versions that were superseded within this time, such as 7d.")
          @Nullable Duration keepAge,
      @Option(
              names = "--keep-versions",
              paramLabel = "N",
              description = "Keep the N newest versions of each key.")
          @Nullable Integer keepVersions,
      @Option(names = "--dry-run", description = "Count the versions, and remove nothing.")
          boolean dryRun,
      @Mixin ConfirmOption confirmation) {
    VarveKey key = named.key(context);
    if (!dryRun && !confirmation.isConfirmed()) {
      context.confirm(
          key != null || named.prefix() != null
              ? "This removes old versions permanently."
              : "This removes old versions permanently, and trims the commit log, so watches may be"
                  + " unable to resume.");
    }
    var options = new PruneOptions(key, named.prefix(), keepVersions, keepAge, dryRun);
    print(context, context.admin().prune(options).json());
  }

  @Command(
      name = "drop-idempotency-keys",
      description = {
        "Forgets old idempotency keys, to make room when their table is full.",
        "A later retry of a request with such a key runs again."
      })
  static void dropIdempotencyKeys(
      @Mixin CommandContext context,
      @Option(
              names = "--older-than",
              required = true,
              paramLabel = "DURATION",
              description = "Drop the keys above this age, such as 1h.")
          Duration age,
      @Mixin ConfirmOption confirmation) {
    String warning = "If a client retries a request with a dropped key, the request runs again.";
    if (confirmation.isConfirmed()) {
      context.tell(warning);
    } else {
      context.confirm(warning);
    }
    long dropped = context.admin().dropIdempotencyKeys(age);
    context.print(JsonFields.of("dropped", dropped));
  }

  @Command(name = "top", description = "Shows rates, lags and hot keys, refreshed at an interval.")
  static void top(
      @Mixin CommandContext context,
      @Option(
              names = "--interval",
              paramLabel = "DURATION",
              defaultValue = "2s",
              description = "Time between refreshes (default: ${DEFAULT-VALUE}).")
          Duration interval,
      @Option(names = "--times", paramLabel = "N", description = "Exit after N refreshes.")
          @Nullable Long times)
      throws InterruptedException {
    if (!interval.isPositive()) {
      throw CommandException.usage("--interval must be positive, such as 2s.");
    }
    Printer printer = context.printer();
    long views = times == null ? Long.MAX_VALUE : times;
    for (long view = 1; view <= views; view++) {
      CommandOutput shown;
      try {
        shown = topView(context.admin());
      } catch (VarveException e) {
        // A top that runs until it is interrupted keeps going while the server restarts.
        if (view == 1 || times != null || !printer.isText() || !e.retryable()) {
          throw e;
        }
        shown = new CommandOutput(new JsonFields(), context.explain(e));
      }
      if (printer.isText() && context.shell().printsToTerminal() && views > 1) {
        printer.raw(CLEAR);
      } else if (printer.isText() && view > 1) {
        printer.raw(new byte[] {'\n'});
      }
      printer.one(shown);
      if (view < views) {
        Thread.sleep(interval);
      }
    }
  }

  private static CommandOutput topView(VarveAdmin admin) {
    JsonNode status = JsonFields.parse(admin.status().json());
    List<HotKey> hotKeys;
    try {
      hotKeys = admin.hotKeys(HOT_KEYS);
    } catch (ForbiddenException _) {
      hotKeys = null; // the caller may not read keys
    }
    ObjectNode json = new JsonFields();
    TOP.forEach(pointer -> json.set(pointer.substring(1).replace('/', '.'), status.at(pointer)));
    if (hotKeys == null) {
      json.putObject("conflicts");
    } else {
      json.putArray("conflicts")
          .addAll(hotKeys.stream().map(key -> JsonFields.parse(key.json())).toList());
    }
    JsonNode cluster = JsonFields.parse(admin.cluster().json());
    return new CommandOutput(
        json, KeyEscaping.forTerminal(StatusViews.top(status, cluster, hotKeys)));
  }

  @Command(
      name = "txn",
      description =
          "Runs a transaction, given as the JSON body of POST /v1/txn. Exits with 3 if"
              + " a condition is false.")
  static ExitCode txn(
      @Mixin CommandContext context,
      @Mixin MessageOption message,
      @Parameters(arity = "0..1", paramLabel = "FILE", description = "Default: standard input.")
          @Nullable Path file,
      @Option(
              names = "--idempotency-key",
              paramLabel = "KEY",
              description =
                  "Makes retries safe, because the server runs the transaction only once for"
                      + " this key.")
          @Nullable String key)
      throws IOException {
    String transaction =
        file == null
            ? TextReader.textOf(context.shell().in(), ShellEnvironment.INPUT)
            : TextReader.textOf(file);
    StrictJsonReader.requireValid(transaction);
    // The text is sent as it is, so that the server applies its rules to what the file says.
    JsonNode done = JsonFields.parse(message.client(context).runJson(transaction, key));
    context.printer().one(new CommandOutput(done, done.toPrettyString()));
    return done.path("succeeded").asBoolean() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(name = "checkpoint", description = "Lists, creates and deletes checkpoints.")
  static void checkpoint(@Mixin CommandContext context, @Mixin ActionArguments arguments) {
    VarveAdmin admin = context.admin();
    switch (arguments.action) {
      case LS ->
          list(context, CHECKPOINT_COLUMNS, admin.checkpoints().stream().map(CheckpointInfo::json));
      case NEW -> print(context, admin.createCheckpoint().json());
      case RM -> admin.deleteCheckpoint(required(arguments.id));
    }
  }

  @Command(
      name = "verify",
      description = "Verifies the checksums of a checkpoint. Exits with 3 if it is corrupt.")
  static ExitCode verify(@Mixin CommandContext context, @Parameters(paramLabel = "ID") String id) {
    VerificationReport report = context.admin().verifyCheckpoint(required(id));
    print(context, report.json());
    return report.ok() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(
      name = "hold",
      description =
          "Lists, creates and releases holds. A hold protects a revision from being pruned.")
  static void hold(
      @Mixin CommandContext context,
      @Mixin ActionArguments arguments,
      @Option(
              names = "--ttl",
              paramLabel = "DURATION",
              defaultValue = "1h",
              description = "Time until the hold expires (default: ${DEFAULT-VALUE}).")
          Duration ttl,
      @Option(
              names = "--revision",
              paramLabel = "N",
              description = "The revision to hold (default: the newest revision).")
          @Nullable Long revision,
      @Option(
              names = "--label",
              paramLabel = "TEXT",
              description = "Describes the purpose of the hold.")
          @Nullable String label) {
    VarveAdmin admin = context.admin();
    switch (arguments.action) {
      case LS -> list(context, HOLD_COLUMNS, admin.holds().stream().map(HoldInfo::json));
      case NEW -> {
        String hold = admin.createHold(ttl, revision, label).json();
        print(context, hold);
        if (JsonFields.parse(hold).has("ranges")) {
          context.tell(
              "The hold keeps only these ranges; the other keys are already pruned at its"
                  + " revision.");
        }
      }
      case RM -> admin.releaseHold(required(arguments.id));
    }
  }

  @Command(
      name = "mirrors",
      description = "Lists and controls mirrors, which copy ranges of keys from other stores.")
  static void mirrors(
      @Mixin CommandContext context,
      @Parameters(
              arity = "0..1",
              paramLabel = "ACTION",
              defaultValue = "ls",
              description = "${COMPLETION-CANDIDATES} (default: ls).")
          MirrorAction action,
      @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of the mirror.")
          @Nullable String name) {
    VarveAdmin admin = context.admin();
    switch (action) {
      case LS -> list(context, MIRROR_COLUMNS, admin.mirrors().stream().map(MirrorInfo::json));
      case PAUSE -> admin.pauseMirror(required(name));
      case RESUME -> admin.resumeMirror(required(name));
      case RESYNC -> admin.resyncMirror(required(name));
      case DETACH -> admin.detachMirror(required(name));
    }
    if (action != MirrorAction.LS) {
      context.print(new JsonFields());
    }
  }

  private static void print(CommandContext context, String json) {
    context.print(JsonFields.parse(json));
  }

  private static void list(CommandContext context, List<String> columns, Stream<String> elements) {
    context.printer().elements(columns, elements.map(JsonFields::parse));
  }

  private static String required(@Nullable String id) {
    if (id == null || id.isEmpty()) {
      throw CommandException.usage("This action needs an ID or a NAME as its next argument.");
    }
    return id;
  }
}
