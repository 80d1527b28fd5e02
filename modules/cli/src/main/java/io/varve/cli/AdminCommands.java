package io.varve.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Commands that operate a server, most of which need the role admin. */
final class AdminCommands {
  private static final String CHECKPOINTS = "/v1/admin/checkpoints";
  private static final String HOLDS = "/v1/admin/holds";
  private static final String FOLLOWERS = "/v1/admin/sync";
  private static final String STORE_ID = "storeId";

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
          "/overlayBytes",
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

  /** An action on followers; in lower case on the command line. */
  enum FollowerAction {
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
  static void status(@Mixin Session session) {
    ObjectNode status = (ObjectNode) session.remote().get("/v1/status");
    Printer printer = session.printer();
    if (printer.isText()) {
      status.remove("limits");
    }
    printer.one(Result.of(status));
  }

  @Command(name = "top", description = "Shows rates, lags and hot keys, again and again.")
  static void top(
      @Mixin Session session,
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
      JsonNode status = session.remote().get("/v1/status");
      ObjectNode shown = Result.object();
      TOP.forEach(pointer -> shown.set(pointer.substring(1).replace('/', '.'), status.at(pointer)));
      shown.set("conflicts", conflicts(session.remote()));
      if (printer.isText() && session.shell().showsProgress()) {
        printer.raw(CLEAR);
      }
      printer.one(Result.of(shown));
      if (view < views) {
        Thread.sleep(interval);
      }
    }
  }

  /**
   * Returns the keys with the most conflicts, or an empty object if the caller may not read keys.
   */
  private static JsonNode conflicts(Remote remote) {
    try {
      return remote.get("/v1/conflicts/top?limit=5").path("keys");
    } catch (Failure e) {
      if (e.exitCode() != ExitCode.REFUSED) {
        throw e;
      }
      return Result.object();
    }
  }

  @Command(
      name = "txn",
      description =
          "Runs a transaction, which is JSON as for POST /v1/txn. Ends with 3 if a"
              + " condition of it did not hold.")
  static ExitCode txn(
      @Mixin Session session,
      @Parameters(arity = "0..1", paramLabel = "FILE", description = "Else standard input.")
          @Nullable Path file,
      @Option(
              names = "--idempotency-key",
              paramLabel = "KEY",
              description = "The server runs the transaction once for a key, however often sent.")
          @Nullable String key)
      throws IOException {
    byte[] json = file == null ? session.shell().in().readAllBytes() : Files.readAllBytes(file);
    String[] headers = key == null ? new String[0] : new String[] {"Idempotency-Key", key};
    JsonNode done = session.remote().post("/v1/txn", JsonMapper.shared().readTree(json), headers);
    session.printer().one(new Result(done, done.toPrettyString()));
    return done.path("succeeded").asBoolean() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(name = "checkpoint", description = "Lists, makes and deletes copies of the whole store.")
  static void checkpoint(
      @Mixin Session session,
      @Parameters(
              arity = "0..1",
              paramLabel = "ACTION",
              defaultValue = "ls",
              description = "${COMPLETION-CANDIDATES}; ls if left out.")
          Action action,
      @Parameters(arity = "0..1", paramLabel = "ID", description = "For rm.") @Nullable String id) {
    Remote remote = session.remote();
    switch (action) {
      case LS -> list(session, remote.get(CHECKPOINTS).path("checkpoints"));
      case NEW -> session.printer().one(Result.of(remote.run(CHECKPOINTS, null)));
      case RM -> remote.delete(CHECKPOINTS + named(id));
    }
  }

  @Command(
      name = "verify",
      description = "Reads all of a checkpoint. Ends with 3 if it is damaged.")
  static ExitCode verify(@Mixin Session session, @Parameters(paramLabel = "ID") String id) {
    JsonNode found = session.remote().run(CHECKPOINTS + named(id) + "/verify", null);
    session.printer().one(Result.of(found));
    return found.path("ok").asBoolean() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(name = "restore", description = "Puts a checkpoint in the place of the store.")
  static void restore(
      @Mixin Session session,
      @Parameters(paramLabel = "ID") String id,
      @Option(
              names = "--replace",
              paramLabel = "STORE",
              description = "The id of the store that will be gone; else it is asked for.")
          @Nullable String storeId)
      throws IOException {
    String replaced = storeId;
    if (replaced == null) {
      String open = session.remote().storeId();
      session
          .shell()
          .err()
          .printf("This replaces store %s and all it holds. Type its id to go on: ", open);
      session.shell().err().flush();
      var in = new InputStreamReader(session.shell().in(), StandardCharsets.UTF_8);
      replaced = new BufferedReader(in).readLine();
      if (!open.equals(replaced)) {
        throw new Failure(ExitCode.USAGE, "Nothing was done: this is not the id.");
      }
    }
    ObjectNode body = Result.object().put(STORE_ID, replaced);
    session
        .printer()
        .one(Result.of(session.remote().run(CHECKPOINTS + named(id) + "/restore", body)));
  }

  @Command(
      name = "hold",
      description = "Lists, makes and ends holds, which keep a revision readable.")
  static void hold(
      @Mixin Session session,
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
    Remote remote = session.remote();
    switch (action) {
      case LS -> list(session, remote.get(HOLDS).path("holds"));
      case NEW -> {
        ObjectNode body = Result.object().put("ttl", ttl.toString());
        if (revision != null) {
          body.put("revision", revision);
        }
        if (label != null) {
          body.put("label", label);
        }
        session.printer().one(Result.of(remote.post(HOLDS, body)));
      }
      case RM -> remote.delete(HOLDS + named(id));
    }
  }

  @Command(
      name = "sync",
      description = "Lists and controls the followers, which mirror other stores.")
  static void sync(
      @Mixin Session session,
      @Parameters(
              arity = "0..1",
              paramLabel = "ACTION",
              defaultValue = "ls",
              description = "${COMPLETION-CANDIDATES}; ls if left out.")
          FollowerAction action,
      @Parameters(arity = "0..1", paramLabel = "NAME", description = "Of a follower.")
          @Nullable String name) {
    Remote remote = session.remote();
    if (action == FollowerAction.LS) {
      list(session, remote.get(FOLLOWERS).path("followers"));
    } else {
      session.printer().one(Result.of(remote.post(FOLLOWERS + named(name) + '/' + action, null)));
    }
  }

  private static void list(Session session, JsonNode elements) {
    session.printer().all(elements.valueStream().map(Result::element));
  }

  private static String named(@Nullable String id) {
    if (id == null || id.isEmpty()) {
      throw new Failure(ExitCode.USAGE, "This action needs an id or a name.");
    }
    return '/' + URLEncoder.encode(id, StandardCharsets.UTF_8);
  }
}
