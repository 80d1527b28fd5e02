package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.cli.CommandLineRunner.Ended;
import io.varve.client.ConditionalTransaction;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.VarveLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.web.Api;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The commands that take changes back, against a server with tokens. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UndoCommandsIT {
  private static final String ALL = "token-of-a-writer-and-admin";
  private static final String READER = "token-of-a-reader";
  private static final String LIMITED = "token-of-a-writer-below-load-a";

  private final Path temp;
  private final ServerProcess server;
  private final String url;
  private final CommandLineRunner shell;
  private final VarveClient client;

  UndoCommandsIT(@TempDir Path temp) throws Exception {
    this.temp = temp;
    List<String> settings = new ArrayList<>(List.of("--varve.security.mode=token"));
    settings.addAll(CommandsIT.token("all", ALL, "writer,admin"));
    settings.addAll(CommandsIT.token("reader", READER, "reader"));
    settings.addAll(CommandsIT.token("limited", LIMITED, "writer"));
    settings.add("--varve.security.tokens.limited.prefixes=load/a/");
    server =
        ServerProcess.start(temp, "server", List.of("-Xmx256m"), settings.toArray(String[]::new));
    url = "http://127.0.0.1:" + server.port();
    shell = shell(ALL);
    client = VarveClient.builder(URI.create(url)).token(ALL).build();
    client.put("shop/fruit/fig", "1");
    client.put("shop/fruit/kiwi", "2");
  }

  private CommandLineRunner shell(String token) {
    return new CommandLineRunner(
        Map.of("VARVE_URL", url, "VARVE_TOKEN", token, "HOME", temp.toString()), false);
  }

  @AfterAll
  void stop() {
    client.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "revert ? --revision 1",
        "diff ? --from 1",
        "log ?",
        "blame ?",
        "scan ?",
        "watch ?",
        "del ?",
        "prune ? --yes",
        "erase ? --yes"
      })
  void argumentThatIsOnlyAPrefix_isRefused(String command) {
    Ended ended = shell.run(command.replace("?", "shop/fruit").split(" ", -1));

    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err()).contains("--prefix shop/fruit");
    assertThat(client.count(VarveScan.prefix("shop/fruit"))).isEqualTo(2);
  }

  @Test
  void revert_ofAKey_touchesNoKeyThatBeginsWithIt() {
    client.put("named/limit-10", "good");
    long good = client.put("named/limit-1", "good").revision();
    client.put("named/limit-1", "bad");
    client.put("named/limit-10", "later");

    assertThat(shell.run("revert", "named/limit-1", "--revision", "" + good).out())
        .contains("changed: 1\n");

    assertThat(shell.run("scan", "--prefix", "named/").out())
        .isEqualTo("named/limit-1\tgood\nnamed/limit-10\tlater\n");
  }

  @ParameterizedTest
  @CsvSource({
    "del --prefix asked/, '  asked/a\n  asked/b\n'",
    "revert --prefix asked/ --revision 0, '  - asked/a\t1\n  - asked/b\t2\n'"
  })
  void changeOfManyKeys_onATerminal_showsThemAndAsks(String command, String shown) {
    client.put("asked/a", "1");
    client.put("asked/b", "2");
    var terminal = new CommandLineRunner(shell.environment(), true);

    Ended refused = terminal.runWith("n\n", command.split(" ", -1));

    assertThat(refused.err()).contains(shown, "2 keys", "Nothing was changed");
    assertThat(client.count(VarveScan.prefix("asked/"))).isEqualTo(2);
    assertThat(terminal.runWith("y\n", command.split(" ", -1)).code()).isZero();
    assertThat(client.count(VarveScan.prefix("asked/"))).isZero();
  }

  @Test
  void commit_isShown_andTakenBackAlone_unlessOneOfItsKeysHasChanged() {
    client.put("load/a/one/changed", "good");
    client.put("load/a/one/gone/1", "good");
    var operations =
        ConditionalTransaction.of(
            VarveOperation.put("load/a/one/changed", "bad"),
            VarveOperation.put("load/a/one/added", "bad"),
            new VarveOperation.DeleteRange(VarveScan.prefix("load/a/one/gone/")));
    String commit = "" + client.withMessage("Release 42").run(operations).revision();
    client.put("load/a/one/later", "stays");

    assertThat(shell(READER).run("show", commit).out())
        .contains("message: Release 42\n")
        .endsWith(
            """
            + load/a/one/added\tbad
            - load/a/one/changed\tgood
            + load/a/one/changed\tbad
            - load/a/one/gone/1\tgood
            """);
    assertThat(client.changes(Long.parseLong(commit), VarveScan.all().pageSize(1))).hasSize(3);
    assertThat(shell(READER).run("revert", "--commit", commit).code()).isEqualTo(4);
    assertThat(shell(LIMITED).run("revert", "--commit", commit).out())
        .contains("added: 1\nchanged: 1\nremoved: 1\n");

    assertThat(shell.run("scan", "--prefix", "load/a/one/").out())
        .isEqualTo("load/a/one/changed\tgood\nload/a/one/gone/1\tgood\nload/a/one/later\tstays\n");
    Ended again = shell.run("revert", "--commit", commit);
    assertThat(again.code()).isEqualTo(3);
    assertThat(again.err()).contains("key load/a/one/added has changed since");
  }

  @Test
  void commitOfOtherKeys_isNeitherShownNorTakenBackNorNamed() {
    String commit = "" + client.put("foreign/secret-name", "v").revision();

    Ended refused = shell(LIMITED).run("revert", "--commit", commit);

    assertThat(refused.code()).isEqualTo(4);
    assertThat(refused.err() + shell(LIMITED).run("show", commit).out())
        .doesNotContain("secret-name");
  }

  @Test
  void revertAndImport_leaveLocksAndClaimsAlone() throws Exception {
    VarveQueue queue = client.queue("held/queue");
    var _ = queue.add(VarveValue.text("job"));
    String export = temp.resolve("held.ndjson").toString();
    try (HeldLock _ = client.lock("held/lock").acquire()) {
      assertThat(shell.run("export", export, "--prefix", "held/lock/").code()).isZero();
    }
    long good = client.put("held/setting", "good").revision();
    client.put("held/setting", "bad");

    try (HeldLock lock = client.lock("held/lock").acquire();
        QueueConsumer consumer = queue.consumer();
        QueueJob job = consumer.take()) {
      Ended reverted = shell.run("revert", "--prefix", "held/", "--revision", "" + good);
      Ended imported = shell.run("import", export);

      assertThat(reverted.out()).contains("changed: 1\nremoved: 0\n");
      assertThat(reverted.err()).contains("held/queue");
      assertThat(imported.out()).contains("entries: 0");
      assertThat(client.lock("held/lock").holder())
          .map(VarveLock.Holder::token)
          .hasValue(lock.token());
      assertThat(client.lock("held/lock").tryAcquire()).isEmpty();
      assertThat(job.acknowledge()).isTrue();
    }
  }

  @Test
  void prune_ofAKey_reachesUnflushedVersions_andIsNotCompleteWhileAHoldKeepsOne() {
    String[] prune = "prune leaked/key --keep-age 0s --keep-versions 1 --yes".split(" ", -1);
    client.put("leaked/key-2", "old");
    client.put("leaked/key", "secret");
    String hold = client.admin().createHold(Duration.ofHours(1)).id();
    client.put("leaked/key", "rotated");
    client.put("leaked/key-2", "new");

    assertThat(shell.run(prune).out()).contains("complete: false");
    client.admin().releaseHold(hold);
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(() -> shell.run(prune).out().contains("complete: true"));

    assertThat(shell.run("history", "leaked/key").out()).doesNotContain("secret");
    assertThat(shell.run("history", "leaked/key-2").out()).contains("old");
  }

  @Test
  void tag_belongsToItsPrefix_andAfterAnErasureRevertsTheRestOnRequest() {
    CommandLineRunner team = shell(LIMITED);
    String prefix = "--prefix=load/a/tagged/";
    client.batch(
        VarveOperation.put("load/a/tagged/size", "41"),
        VarveOperation.put("load/a/tagged/password", "leaked"));
    assertThat(team.run("tag", "v41", prefix).out()).contains("author: token:limited");
    assertThat(team.run("tag", "v41", "--prefix=shop/").code()).isEqualTo(4);
    assertThat(shell.run("get", "shop/fruit/fig", "--revision=v41").err())
        .contains("TAG_NOT_FOUND");
    assertThat(team.run("revert", prefix, "--revision=v41").code()).as("nothing differs").isOne();
    long mixed =
        client
            .batch(
                VarveOperation.put("load/a/tagged/size", "42"), VarveOperation.put("foreign", "1"))
            .revision();
    client.put("load/a/tagged/password", "rotated");

    assertThat(shell.run("erase", "load/a/tagged/pasword", "--yes").code()).isOne();
    assertThat(shell.run("erase", "load/a/tagged/password", "--yes").err())
        .contains("from now on: v41");

    assertThat(team.run("log", prefix).err()).contains("has gaps");
    assertThat(team.run("revert", "--commit=" + mixed).err())
        .contains("403", "only your part")
        .doesNotContain("foreign");
    assertThat(team.run("revert", "--commit=" + mixed, prefix, "--dry-run").out())
        .contains("partial: true");
    assertThat(team.run("revert", prefix, "--revision=v41").err())
        .contains(
            "the key load/a/tagged/password",
            "varve revert " + prefix + " --revision=v41 --skip-missing");
    var rest = team.run("revert", prefix, "--revision=v41", "--skip-missing");
    assertThat(rest.code()).isEqualTo(3);
    assertThat(rest.out()).contains("changed: 1", "skipped: load/a/tagged/password");
    assertThat(client.scan(VarveScan.prefix("load/a/tagged/")))
        .map(entry -> entry.value().text())
        .containsExactly("rotated", "41");

    assertThat(team.run("tag", "v41", prefix, "--move").code()).isZero();
    assertThat(
            new Api(URI.create(url).getPort())
                .get("/v1/admin/audit", "Authorization", "Bearer " + ALL)
                .body())
        .contains("movedFrom", "\"name\":\"v41\",\"prefix\":\"load/a/tagged/\"");
    client.deleteRange(VarveScan.prefix("load/a/tagged/"));
  }

  @Test
  void diff_thatSkipsMissingKeys_saysSo_andContinuesByItsToken() {
    String[] keys = {"gaps/a", "gaps/b", "gaps/c"};
    long first =
        client.batch(Stream.of(keys).map(key -> VarveOperation.put(key, "1")).toList()).revision();
    client.batch(Stream.of(keys).map(key -> VarveOperation.put(key, "2")).toList());
    assertThat(shell.run("erase", "gaps/c", "--yes").code()).isZero();
    Api api = new Api(URI.create(url).getPort());
    String[] token = {"Authorization", "Bearer " + READER};

    JsonNode page =
        api.get("/v1/diff?prefix=gaps/&limit=1&skipMissing=true&from=" + first, token).json();

    assertThat(page.at("/skipped/0/start").asString()).isEqualTo("gaps/c");
    assertThat(
            api.get("/v1/diff?pageToken=" + page.get("nextPageToken").asString(), token)
                .json()
                .findValuesAsString("key"))
        .containsExactly("gaps/b");
    assertThat(
            shell.run("diff", "--prefix=gaps/", "--from=" + first, "--skip-missing", "--keys-only"))
        .returns(3, CommandLineRunner.Ended::code)
        .returns("gaps/a\ngaps/b\n", CommandLineRunner.Ended::out);
  }
}
