package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.cli.CommandLineRunner.Ended;
import io.varve.cli.output.CommandOutput;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.lock.HeldLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.testing.SyncRecording;
import io.varve.web.TokenFixture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The cases that a {@link Transcript} cannot express, because they need generated data or ids,
 * damaged files, or a second client. The server has a small heap, tokens and a continuous backup.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CommandsIT {
  private static final String ALL = "token-of-a-writer-and-admin";
  private static final String ADMIN = "token-of-an-admin";
  private static final String ADMIN_AND_READER = "token-of-a-reader-and-admin";
  private static final String READER = "token-of-a-reader";
  private static final String LIMITED = "token-of-a-writer-below-load-a";

  private final Path temp;
  private final ServerProcess server;
  private final String url;
  private final CommandLineRunner shell;
  private final VarveClient client;

  CommandsIT(@TempDir Path temp) throws Exception {
    this.temp = temp;
    List<String> settings = new ArrayList<>(List.of("--varve.security.mode=token"));
    settings.add("--varve.backup.url=file:" + temp.resolve("backup"));
    settings.add("--varve.transaction.max-operations=10000");
    settings.addAll(token("all", ALL, "writer,admin"));
    settings.addAll(token("admin", ADMIN, "admin"));
    settings.addAll(token("backup", ADMIN_AND_READER, "reader,admin"));
    settings.addAll(token("reader", READER, "reader"));
    settings.addAll(token("limited", LIMITED, "writer"));
    settings.add("--varve.security.tokens.limited.prefixes=load/a/");
    server =
        ServerProcess.start(temp, "server", List.of("-Xmx256m"), settings.toArray(String[]::new));
    url = "http://127.0.0.1:" + server.port();
    shell = shell(ALL);
    client = VarveClient.builder(URI.create(url)).token(ALL).build();
    client.put("users/1", "a value for backups and exports");
  }

  private static List<String> token(String name, String token, String roles) {
    String setting = "--varve.security.tokens." + name;
    return List.of(setting + ".sha256=" + TokenFixture.sha256(token), setting + ".roles=" + roles);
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

  @Test
  void del_largePrefix_countsAllKeys() {
    client.batch(
        IntStream.range(0, 1_234).mapToObj(i -> VarveOperation.put("large/" + i, "")).toList());
    assertThat(shell.run("del", "--prefix", "large/").out()).endsWith("\nkeys: 1234\n");
  }

  @Test
  void locksAndQueues_prefixLimitedToken_areListedAndRepaired() throws InterruptedException {
    CommandLineRunner limited = shell(LIMITED);
    VarveQueue queue = client.queue("load/a/mail");
    assertThat(limited.run("queue", "add", queue.name(), "bad", "good").code()).isZero();
    try (HeldLock held = client.lock("load/a/report").owner("node 7").acquire();
        HeldLock _ = client.lock("load/b/hidden").acquire();
        QueueConsumer consumer = queue.consumer()) {
      QueueJob bad = consumer.take();
      bad.reject("No such\n\tuser.");

      assertThat(limited.run("locks").out())
          .matches("load/a/report\tnode 7\t" + held.token() + "\t\\S+Z\t0\n");
      assertThat(limited.run("queues").out()).matches("load/a/mail\t1\t1\t0\t0\t1\t\\S+Z\n");
      assertThat(limited.run("queues", "--prefix", "users/").code()).isEqualTo(4);
      assertThat(limited.run("queue", "dead", queue.name()).out())
          .startsWith(bad.id() + "\tdead\t1\t")
          .endsWith("\tbad\tNo such user.\n");
      assertThat(limited.run("queue", "requeue", queue.name()).code()).isEqualTo(2);
      assertThat(limited.run("queue", "requeue", queue.name(), "--all").out())
          .isEqualTo("requeued: 1\n");
      assertThat(limited.run("queue", "requeue", queue.name(), bad.id()).code()).isEqualTo(1);
      assertThat(limited.run("queue", "cancel", queue.name(), bad.id()).out())
          .isEqualTo("canceled: 1\n");
      assertThat(limited.run("queue", "jobs", queue.name()).out())
          .matches("\\S+\tready\t0\t-\tgood\t-\n");
    }
    client.deleteRange(VarveScan.prefix("load/a/mail/"));
  }

  @Test
  void ls_manyKeysAndFolders_listsEachFolderOnce() {
    var writes = new ArrayList<VarveOperation.Write>();
    IntStream.range(0, 450)
        .mapToObj(i -> "level/" + (i < 250 ? "many/" + i : i < 350 ? "f" + i + "/x" : "k" + i))
        .forEach(key -> writes.add(VarveOperation.put(key, "")));
    writes.add(VarveOperation.put("level/", "the folder itself"));
    client.batch(writes);
    List<String> expected =
        Stream.concat(
                Stream.of("level/", "level/many/"),
                IntStream.range(250, 450)
                    .mapToObj(i -> "level/" + (i < 350 ? "f" + i + "/" : "k" + i)))
            .sorted()
            .toList();
    assertThat(shell.run("ls", "level").out().lines()).containsExactlyElementsOf(expected);
    client.deleteRange(VarveScan.prefix("level/"));
  }

  @Test
  void checkpoint_created_isListedVerifiedAndRemoved() {
    assertThat(shell.run("checkpoint", "new").code()).isZero();
    String id =
        shell
            .run("checkpoint", "--output", "ndjson")
            .out()
            .replaceAll("(?s).*\"id\":\"([^\"]+).*", "$1");
    assertThat(shell.run("verify", id).out()).contains("ok: true");
    assertThat(shell.runWith("another store\n", "restore", id).code()).isEqualTo(2);
    assertThat(shell.run("restore", id, "--replace", "0000000000000000").code()).isEqualTo(3);
    assertThat(shell.run("checkpoint", "rm", id).code()).isZero();
  }

  @Test
  void backup_toAFile_getsItsFinalNameOnlyWhenComplete(@TempDir Path directory) throws IOException {
    Path path = directory.resolve("varve.tar");
    String file = path.toString();
    assertThat(shell(ADMIN).run("backup", file).code()).isEqualTo(4);
    assertThat(directory).isEmptyDirectory();

    var terminal = new CommandLineRunner(shell(ADMIN_AND_READER).environment(), true);
    var saved = terminal.run("backup", file);
    assertThat(saved.err()).contains("Downloading [####################]", "Verifying [###");
    assertThat(saved.out()).contains("storeId: " + client.admin().storeId());
    assertThat(directory).isDirectoryNotContaining("glob:**.partial");
    var offline = new CommandLineRunner(Map.of("VARVE_URL", "http://127.0.0.1:1"), false);
    assertThat(offline.run("backup", "verify", file).out()).isEqualTo(saved.out());
    assertThat(shell.runWith("another store\n", "restore", file).code()).isEqualTo(2);
    assertThat(shell.run("restore", file, "--replace", "0000000000000000").code()).isEqualTo(3);
    assertThat(terminal.run("restore", file, "--replace", "0000000000000000").code()).isEqualTo(4);

    Files.write(path, Arrays.copyOf(Files.readAllBytes(path), 600));
    assertThat(offline.run("backup", "verify", file).code()).isEqualTo(3);
    assertThat(offline.run("restore", file).err()).contains("cut off after 600 bytes");
    assertThat(shell.run("backup", file).err()).contains("--force");
    assertThat(shell(ADMIN).run("backup", file, "--force").code()).isEqualTo(4);
    assertThat(path).hasSize(600);
    assertThat(shell.run("backup", file, "--force").code()).isZero();
    assertThat(offline.run("backup", "verify", file).code()).isZero();
  }

  @Test
  void continuousBackup_withoutAServer_isListedAndVerified(@TempDir Path copy) throws IOException {
    String range = "storeId: " + client.admin().storeId() + "  fromRevision: ";
    await().atMost(Duration.ofMinutes(1)).until(() -> shell.run("backup", "list").code() == 0);
    assertThat(shell.run("backup", "list").out()).startsWith(range).endsWith("current: true\n");
    var offline = new CommandLineRunner(Map.of("VARVE_URL", "http://127.0.0.1:1"), false);
    String backup = "file:" + temp.resolve("backup");
    assertThat(offline.run("backup", "list", backup).out()).startsWith(range);
    assertThat(offline.run("backup", "verify", backup).out()).startsWith(range);
    assertThat(offline.run("backup", "list", "file:" + copy).code()).isEqualTo(1);
    assertThat(offline.run("backup", "verify", "file:" + copy).code()).isEqualTo(1);

    // A copy in which every object has lost its content. The server renames files meanwhile.
    Path root = temp.resolve("backup");
    Callable<List<Path>> objects =
        () -> {
          try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(Files::isRegularFile).toList();
          }
        };
    for (Path object : await().ignoreExceptions().until(objects, found -> !found.isEmpty())) {
      Path emptied = copy.resolve(root.relativize(object));
      Files.createDirectories(emptied.resolve("..").normalize());
      Files.writeString(emptied, "x");
    }
    assertThat(offline.run("backup", "verify", "file:" + copy).code()).isEqualTo(3);
  }

  @Test
  void backupList_ofAStoreWithoutACheckpoint_exitsWith3(@TempDir Path backup) throws IOException {
    Path log = Files.createDirectories(backup.resolve("3f2a9c01d4e5b678/log"));
    Files.createFile(log.resolve("0000000000000001-0000000000000002-0001800000000000"));

    var listed = shell.run("backup", "list", "file:" + backup);

    assertThat(listed.err()).contains("Store 3f2a9c01d4e5b678 cannot be restored");
    assertThat(listed.code()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x.ndjson", "x.ndjson.gz", "x.csv", "x.csv.gz"})
  void exportAndImport_eachFormat_keepEveryByte(String name) {
    var random = new Random(7);
    for (int i = 0; i < 200; i++) {
      byte[] bytes = new byte[random.nextInt(12)];
      random.nextBytes(bytes);
      String text = List.of("base64:x", "a,\"b\"\r\n", "é\t", "").get(i % 4);
      VarveValue value = i % 2 == 0 ? VarveValue.of(bytes) : VarveValue.text(text);
      value = i % 5 == 0 ? value.as(i % 10 == 0 ? VarveValue.OCTET_STREAM : "") : value;
      byte[] key = ("trip/" + i % 8 + text).getBytes(StandardCharsets.UTF_8);
      key[key.length - 1] = (byte) i;
      value = i % 3 == 0 ? value.expiringAt(Instant.parse("2100-01-01T00:00:00.123Z")) : value;
      client.batch(new VarveOperation.Put(VarveKey.of(key), value));
    }
    List<String> before = entries();
    assertThat(before).hasSizeGreaterThan(100).anyMatch(entry -> entry.contains("octet-stream"));
    Path file = temp.resolve(name);
    assertThat(shell.run("export", file.toString(), "--prefix", "trip/").code()).isZero();
    assertThat(shell.run("del", "--prefix", "trip/").code()).isZero();
    assertThat(entries()).isEmpty();
    Ended ended = shell.run("import", file.toString());
    assertThat(ended.out()).as(ended.err()).startsWith("entries: " + before.size() + "\n");
    assertThat(entries()).isEqualTo(before);
    assertThat(shell.run("del", "--prefix", "trip/").code()).isZero();
  }

  private List<String> entries() {
    return client
        .scan(VarveScan.prefix("trip/"))
        .map(entry -> CommandOutput.json(entry).without("revision").toString())
        .toList();
  }

  @Test
  void import_afterAFailure_resumesAtItsPosition() throws IOException {
    Path file = temp.resolve("load.ndjson");
    String lines =
        IntStream.range(0, 30_000)
            .mapToObj(i -> (i < 29_999 ? "load/a/" : "load/b/") + (100_000 + i))
            .map(key -> "{\"key\":\"" + key + "\",\"value\":\"v\"}")
            .collect(Collectors.joining("\n", "", "\n{\"done\":true,\"entries\":30000}"));
    Files.writeString(file, lines);
    Ended refused = shell(LIMITED).run("import", file.toString());
    assertThat(refused.code()).as(refused.err()).isEqualTo(4);
    assertThat(client.count(VarveScan.prefix("load/"))).isZero();
    assertThat(importWithRightsLostAtThePrompt(file)).contains("FORBIDDEN", "in entry 30000 ");
    client.put("load/a/100000", "changed since");
    Ended ended = shell.run("import", file.toString());
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out()).doesNotContain("importedBefore: 0\n");
    assertThat(client.get("load/a/100000").orElseThrow().text()).isEqualTo("changed since");
    assertThat(client.count(VarveScan.prefix("load/"))).isEqualTo(30_000);
    Ended again = shell.run("import", file.toString());
    assertThat(again.out()).contains("entries: 30000\n", "importedBefore: 0\n");
    assertThat(client.get("load/a/100000").orElseThrow().text()).isEqualTo("v");
    client.deleteRange(VarveScan.prefix("load/"));
  }

  /** Returns the messages of an import that passes its check, and then gets fewer rights. */
  private String importWithRightsLostAtThePrompt(Path file) throws IOException {
    Path token = Files.writeString(temp.resolve("changing.token"), ALL);
    InputStream person =
        new FilterInputStream(new ByteArrayInputStream(new byte[] {'y', '\n'})) {
          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            Files.writeString(token, LIMITED);
            return super.read(target, offset, length);
          }
        };
    var err = new ByteArrayOutputStream();
    var messages = new PrintStream(err, true, StandardCharsets.UTF_8);
    var terminal =
        new ShellEnvironment(person, err, messages, false, false, true, shell.environment());
    assertThat(Cli.run(terminal, null, null, "import", file.toString(), "--token-file=" + token))
        .isEqualTo(4);
    return err.toString(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"import", "txn", "put a.json --file", "whoami --token-file"})
  void fileInAnotherEncoding_isRefusedWithItsNameAndLine(String command) throws IOException {
    Path file = temp.resolve("latin.json");
    Files.writeString(file, "{\"key\":\"a\",\n\"value\":\"café\"}", StandardCharsets.ISO_8859_1);

    Ended ended = shell.run((command + ' ' + file).split(" ", -1));

    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err())
        .matches("Line 2 of \\S*latin.json is not UTF-8 text. Save it as UTF-8.\n");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void export_overAFile_keepsItsMode() throws IOException {
    var mode = PosixFilePermissions.fromString("r--r-----");
    Path file = Files.setPosixFilePermissions(Files.createFile(temp.resolve("mode.csv")), mode);

    assertThat(shell.run("export", file.toString(), "--prefix", "users/").code()).isZero();

    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(mode);
  }

  @Test
  void import_keyThatIsTooLong_isLeftOut() throws IOException {
    String rows = "key,value\nlong/a,1\nlong/" + "x".repeat(5_000) + ",2\nlong/z,3\n";
    Path file = Files.writeString(temp.resolve("long.csv"), rows);
    Ended ended = shell.run("import", file.toString(), "--no-end-mark");
    assertThat(ended.out()).as(ended.err()).contains("entries: 2\n", "leftOut: 1\n");
    assertThat(ended.code()).isEqualTo(3);
    assertThat(client.get("long/z")).isPresent();
    client.deleteRange(VarveScan.prefix("long/"));
  }

  @Test
  void import_etcdOrConsulDump_skipsAndReportsUnsupportedEntries() throws IOException {
    String etcd =
        """
        {"header":{"kvs":[1],"revision":9},"kvs":[{"key":"L2UvMQ==","value":"AP8=","version":1},
        {"key":"L2UvMg==","value":"eA==","lease":7587862094682123272},{"key":"L2UvMw=="}],"count":3}\
        """;
    String consul =
        """
        [{"key":"/c/1","flags":0,"value":"eA=="},{"key":"/c/2","flags":42,"value":""},
        {"key":"%s","flags":0,"value":""},{"key":"","flags":0,"value":""}]\
        """
            .formatted("k".repeat(5000));
    Path file = Files.writeString(temp.resolve("other.json"), etcd);
    Ended ended = shell.run("import", "--from", "etcd", file.toString());
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.err()).contains("With a lease").endsWith(": 1, first /e/2\n");
    assertThat(client.scan(VarveScan.prefix("/e/")).map(entry -> entry.value().bytes()))
        .containsExactly(new byte[] {0, -1}, new byte[] {'x'}, new byte[0]);
    ended = shell.runWith(consul, "import", "--from", "consul", "--output", "json");
    assertThat(ended.code()).isEqualTo(3);
    assertThat(ended.out())
        .isEqualTo(
            "{\"entries\":2,\"importedBefore\":0,\"leftOut\":2,\"commits\":\"%s\"}\n"
                .formatted(client.get("/c/1").orElseThrow().revision()));
    assertThat(ended.err()).contains("key is empty: 1", "more than 4096 bytes: 1", "With flags");
    assertThat(client.keys(VarveScan.prefix("/c/")).map(VarveKey::text))
        .containsExactly("/c/1", "/c/2");
    client.deleteRange(VarveScan.prefix("/"));
  }

  @Test
  void export_toAFile_syncsTheFileAndThenTheDirectory() throws IOException {
    try (SyncRecording syncs = new SyncRecording()) {
      assertThat(shell.run("export", temp.resolve("synced.ndjson").toString()).code()).isZero();

      assertThat(syncs.paths())
          .filteredOn(path -> path.startsWith(temp))
          .satisfiesExactly(
              file -> assertThat(file.toString()).endsWith(".partial"),
              directory -> assertThat(directory).isEqualTo(temp));
    }
  }

  @Test
  void import_pipedKeysOnlyDump_overwritesValuesOnlyWithEmptyValues() {
    String keys = "{\"key\":\"Ymxhbms=\"},".repeat(30_000);
    client.put("blank", "kept");
    Ended ended =
        shell.runWith(
            "{\"kvs\":[" + keys + "{\"key\":\"eA==\"}]}", "import", "--from", "etcd", "-");
    assertThat(ended.err()).contains("--keys-only");
    assertThat(shell.run("get", "blank").out()).startsWith("kept");
    var _ =
        shell.runWith(
            "{\"kvs\":[" + keys + "{\"key\":\"Ymxhbms=\"}]}",
            "import",
            "--from=etcd",
            "--empty-values",
            "-");
    assertThat(client.get("blank").orElseThrow().value().text()).isEmpty();
    assertThat(shell.run("del", "blank").code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ndjson", "csv"})
  void import_editedExport_acceptsByteOrderMarkAndBlankLinesButNotTruncation(String format) {
    client.put("edited/1", "a");
    client.put("edited/2", "b");
    String export = shell.run("export", "--prefix", "edited/", "--format", format).out();
    String edited = "\uFEFF" + export.replace("\n", "\r\n") + "\r\n";
    Ended ended = shell.runWith(edited, "import", "--from", format, "-");
    assertThat(ended.out()).as(ended.err()).startsWith("entries: 2\n");

    String cut = export.substring(0, export.lastIndexOf('\n', export.length() - 2) + 1);
    ended = shell.runWith(cut, "import", "--from", format);
    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err())
        .contains("--no-end-mark")
        .containsPattern("\\(2 entries imported; commits: \\d+\\)");
    assertThat(shell.runWith(cut, "import", "--from", format, "--no-end-mark").code()).isZero();
    client.deleteRange(VarveScan.prefix("edited/"));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void exportAndImport_namedPipe_transferTheEntries() throws Exception {
    String pipe = temp.resolve("pipe.ndjson.gz").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    client.put("piped/1", "a");
    var export = new FutureTask<>(() -> shell.run("export", pipe, "--prefix", "piped/"));
    Thread.ofPlatform().daemon().start(export);
    Ended ended = shell.run("import", pipe);
    assertThat(ended.out()).as(ended.err()).startsWith("entries: 1\n");
    assertThat(export.get().code()).isZero();
    client.delete("piped/1");
  }

  @Test
  void revertInParts_needsOnlyTheRightToWriteItsKeys() {
    VarveScan range = VarveScan.prefix("load/a/parts/");
    client.bulkLoad(
        IntStream.range(0, 10_001).mapToObj(i -> VarveOperation.put("load/a/parts/" + i, "v")));

    String[] revert = {"revert", "--prefix", "load/a/parts/", "--revision", "0", "--in-parts"};
    Ended refused = shell(READER).run(revert);
    Ended ended = shell(LIMITED).run(revert);

    assertThat(refused.code()).isEqualTo(4);
    assertThat(refused.err()).doesNotContain("run it again");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.err()).contains("several commits");
    assertThat(client.count(range)).isZero();
  }

  /** A zero byte takes six bytes in a JSON string, and a quote two. */
  @ParameterizedTest
  @ValueSource(bytes = {0, '"'})
  void exportImportAndPop_largestEntry_keepTheValue(byte filling) {
    byte[] key = ("largest/" + "\0".repeat(4096 - 8)).getBytes(StandardCharsets.UTF_8);
    byte[] bytes = new byte[8 << 20];
    Arrays.fill(bytes, filling);
    VarveValue value = VarveValue.of(bytes).as("x/" + "y".repeat(253));
    client.batch(new VarveOperation.Put(VarveKey.of(key), value));
    String file = temp.resolve("largest.ndjson").toString();
    assertThat(shell.run("export", file, "--prefix", "largest/").code()).isZero();
    client.delete(VarveKey.of(key));
    Ended ended = shell.run("import", file);
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(client.pop(VarveScan.prefix("largest/")))
        .extracting(VarveEntry::value)
        .containsExactly(value);
  }

  @Test
  void status_onATerminal_fitsTheScreenAndUsesReadableUnits() {
    String status = new CommandLineRunner(shell.environment(), true).run("status").out();

    assertThat(status)
        .contains("all keys: 7d, and at least 10 versions", "GiB")
        .doesNotContain("PT");
    assertThat(status.lines()).hasSizeLessThan(24);
  }

  @Test
  void tag_moved_isRecordedInTheAuditLog() throws IOException {
    CommandLineRunner team = shell(LIMITED);
    String prefix = "--prefix=load/a/tagged/";
    client.put("load/a/tagged/size", "41");
    assertThat(team.run("tag", "v41", prefix).code()).isZero();
    client.delete("load/a/tagged/size");

    assertThat(team.run("tag", "v41", prefix, "--move").code()).isZero();

    assertThat(server.api().get("/v1/admin/audit", "Authorization", "Bearer " + ALL).body())
        .contains("movedFrom", "\"name\":\"v41\",\"prefix\":\"load/a/tagged/\"");
  }

  @Test
  void restore_toATimeWithTheWrongStoreId_isRefused() {
    Ended ended = shell.run("restore", "--to", "2020-01-01", "--replace", "0000000000000000");

    assertThat(ended.err()).contains("PRECONDITION_FAILED");
    assertThat(ended.code()).isEqualTo(3);
  }
}
