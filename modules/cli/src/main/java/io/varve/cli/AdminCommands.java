package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.Printer;
import io.varve.client.CheckpointInfo;
import io.varve.client.ForbiddenException;
import io.varve.client.HoldInfo;
import io.varve.client.MirrorInfo;
import io.varve.client.VarveAdmin;
import io.varve.client.VerificationReport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that operate a server, most of which need the role admin. */
final class AdminCommands {
  private static final int HOT_KEYS = 5;

  /** Clears the terminal and moves the cursor to its upper left corner. */
  private static final byte[] CLEAR = "\033[H\033[2J".getBytes(StandardCharsets.US_ASCII);

  /** The members of the status that {@code top} shows, as JSON pointers. */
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

  @Command(name = "status", description = "Shows how the store is.")
  static void status(@Mixin CommandContext session) {
    ObjectNode status = (ObjectNode) parse(session.admin().status().json());
    Printer printer = session.printer();
    if (printer.isText()) {
      status.remove("limits");
    }
    printer.one(CommandOutput.of(status));
  }

  @Command(name = "top", description = "Shows rates, lags and hot keys, again and again.")
  static void top(
      @Mixin CommandContext session,
      @Option(
              names = "--interval",
              paramLabel = "DURATION",
              defaultValue = "PT2S",
              description = "${DEFAULT-VALUE} if left out.")
          Duration interval,
      @Option(names = "--times", paramLabel = "N", description = "End after so many views.")
          @Nullable Long times)
      throws InterruptedException {
    Printer printer = session.printer();
    long views = times == null ? Long.MAX_VALUE : times;
    for (long view = 1; view <= views; view++) {
      JsonNode status = parse(session.admin().status().json());
      ObjectNode shown = CommandOutput.object();
      TOP.forEach(pointer -> shown.set(pointer.substring(1).replace('/', '.'), status.at(pointer)));
      shown.set("conflicts", conflicts(session.admin()));
      if (printer.isText() && session.shell().showsProgress()) {
        printer.raw(CLEAR);
      }
      printer.one(CommandOutput.of(shown));
      if (view < views) {
        Thread.sleep(interval);
      }
    }
  }

  /**
   * Returns the keys with the most conflicts, or an empty object if the caller may not read keys.
   */
  private static JsonNode conflicts(VarveAdmin admin) {
    try {
      ArrayNode keys = CommandOutput.object().arrayNode();
      admin.hotKeys(HOT_KEYS).forEach(key -> keys.add(parse(key.json())));
      return keys;
    } catch (ForbiddenException _) {
      return CommandOutput.object();
    }
  }

  @Command(
      name = "txn",
      description =
          "Runs a transaction, which is JSON as for POST /v1/txn. Ends with 3 if a"
              + " condition of it did not hold.")
  static ExitCode txn(
      @Mixin CommandContext session,
      @Parameters(arity = "0..1", paramLabel = "FILE", description = "Else standard input.")
          @Nullable Path file,
      @Option(
              names = "--idempotency-key",
              paramLabel = "KEY",
              description = "The server runs the transaction once for a key, however often sent.")
          @Nullable String key)
      throws IOException {
    byte[] json = file == null ? session.shell().in().readAllBytes() : Files.readAllBytes(file);
    String transaction = JsonMapper.shared().readTree(json).toString();
    JsonNode done = parse(session.client().runJson(transaction, key));
    session.printer().one(new CommandOutput(done, done.toPrettyString()));
    return done.path("succeeded").asBoolean() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(name = "checkpoint", description = "Lists, makes and deletes copies of the whole store.")
  static void checkpoint(
      @Mixin CommandContext session,
      @Parameters(
              arity = "0..1",
              paramLabel = "ACTION",
              defaultValue = "ls",
              description = "${COMPLETION-CANDIDATES}; ls if left out.")
          Action action,
      @Parameters(arity = "0..1", paramLabel = "ID", description = "For rm.") @Nullable String id) {
    VarveAdmin admin = session.admin();
    switch (action) {
      case LS -> list(session, admin.checkpoints().stream().map(CheckpointInfo::json));
      case NEW -> print(session, admin.createCheckpoint().json());
      case RM -> admin.deleteCheckpoint(required(id));
    }
  }

  @Command(
      name = "verify",
      description = "Reads all of a checkpoint. Ends with 3 if it is damaged.")
  static ExitCode verify(@Mixin CommandContext session, @Parameters(paramLabel = "ID") String id) {
    VerificationReport report = session.admin().verifyCheckpoint(required(id));
    print(session, report.json());
    return report.ok() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(name = "restore", description = "Puts a checkpoint in the place of the store.")
  static void restore(
      @Mixin CommandContext session,
      @Parameters(paramLabel = "ID") String id,
      @Option(
              names = "--replace",
              paramLabel = "STORE",
              description = "The id of the store that will be gone; else it is asked for.")
          @Nullable String storeId)
      throws IOException {
    String replaced = storeId;
    if (replaced == null) {
      String open = session.admin().storeId();
      session
          .shell()
          .err()
          .printf("This replaces store %s and all it holds. Type its id to go on: ", open);
      session.shell().err().flush();
      var in = new InputStreamReader(session.shell().in(), StandardCharsets.UTF_8);
      if (!open.equals(new BufferedReader(in).readLine())) {
        throw new CommandException(ExitCode.USAGE, "Nothing was done: this is not the id.");
      }
      replaced = open;
    }
    print(session, session.admin().restoreCheckpoint(required(id), replaced).json());
  }

  @Command(
      name = "hold",
      description = "Lists, makes and ends holds, which keep a revision readable.")
  static void hold(
      @Mixin CommandContext session,
      @Parameters(
              arity = "0..1",
              paramLabel = "ACTION",
              defaultValue = "ls",
              description = "${COMPLETION-CANDIDATES}; ls if left out.")
          Action action,
      @Parameters(arity = "0..1", paramLabel = "ID", description = "For rm.") @Nullable String id,
      @Option(
              names = "--ttl",
              paramLabel = "DURATION",
              defaultValue = "PT1H",
              description = "${DEFAULT-VALUE} if left out.")
          Duration ttl,
      @Option(names = "--revision", paramLabel = "N", description = "Else the newest.")
          @Nullable Long revision,
      @Option(names = "--label", paramLabel = "TEXT", description = "Tells others what it is for.")
          @Nullable String label) {
    VarveAdmin admin = session.admin();
    switch (action) {
      case LS -> list(session, admin.holds().stream().map(HoldInfo::json));
      case NEW -> print(session, admin.createHold(ttl, revision, label).json());
      case RM -> admin.releaseHold(required(id));
    }
  }

  @Command(
      name = "mirrors",
      aliases = "sync",
      description = "Lists and controls the mirrors of ranges of other stores.")
  static void mirrors(
      @Mixin CommandContext session,
      @Parameters(
              arity = "0..1",
              paramLabel = "ACTION",
              defaultValue = "ls",
              description = "${COMPLETION-CANDIDATES}; ls if left out.")
          MirrorAction action,
      @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of the mirror.")
          @Nullable String name) {
    VarveAdmin admin = session.admin();
    switch (action) {
      case LS -> list(session, admin.mirrors().stream().map(MirrorInfo::json));
      case PAUSE -> admin.pauseMirror(required(name));
      case RESUME -> admin.resumeMirror(required(name));
      case RESYNC -> admin.resyncMirror(required(name));
      case DETACH -> admin.detachMirror(required(name));
    }
    if (action != MirrorAction.LS) {
      session.printer().one(CommandOutput.of(CommandOutput.object()));
    }
  }

  private static void print(CommandContext session, String json) {
    session.printer().one(CommandOutput.of(parse(json)));
  }

  private static void list(CommandContext session, Stream<String> elements) {
    session.printer().all(elements.map(AdminCommands::parse).map(CommandOutput::element));
  }

  private static JsonNode parse(String json) {
    return JsonMapper.shared().readTree(json);
  }

  private static String required(@Nullable String id) {
    if (id == null || id.isEmpty()) {
      throw new CommandException(ExitCode.USAGE, "This action needs an id or a name.");
    }
    return id;
  }
}
