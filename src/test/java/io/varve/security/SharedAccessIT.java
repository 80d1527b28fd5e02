package io.varve.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.VarveApplication;
import io.varve.backup.encryption.Keyset;
import io.varve.cli.CommandLineRunner;
import io.varve.cli.CommandLineRunner.Ended;
import io.varve.cli.files.DraftFile;
import io.varve.client.VarveClient;
import io.varve.client.VarveScan;
import io.varve.client.lock.HeldLock;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import io.varve.web.Api;
import io.varve.web.TokenFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tokens and JWTs on one server, with a settings file that changes, and a provider that may lie.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SharedAccessIT {
  private static final String SETTINGS =
      """
      varve.security:
        secret-prefixes: [pay/secrets/]
        tokens:
          root: {sha256: "%s", roles: [admin, writer]}
          leaver: {sha256: "%s", roles: [reader]}
        grants:
          pay: {groups: [pay, interns], roles: [writer], prefixes: [pay/, shared/a/, shared/c/]}
      """
          .formatted(TokenFixture.sha256("root"), TokenFixture.sha256("leaver"));

  private Path directory;
  private TestIssuer issuer;
  private ConfigurableApplicationContext server;
  private int port;

  @BeforeAll
  void start(@TempDir Path temp) throws IOException {
    directory = temp;
    issuer = TestIssuer.start();
    write(SETTINGS);
    server =
        SpringApplication.run(
            VarveApplication.class,
            "--varve.data-dir=" + temp.resolve("data"),
            "--server.port=0",
            "--spring.config.import=" + temp.resolve("access.yml"),
            "--varve.security.mode=token",
            "--varve.security.reload-interval=50ms",
            "--varve.security.jwt.issuer-uri=" + issuer.uri(),
            "--varve.security.jwt.client-id=varve",
            "--varve.backup.keyset-file="
                + Files.writeString(temp.resolve("keyset"), Keyset.withNewKey(null)));
    port = server.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    for (String key : List.of("pay/limit", "shared/a/1", "shared/b/1", "shared/c/1", "web/title")) {
      succeed("root", "put", key, "1");
    }
  }

  @AfterAll
  void stop() {
    server.close();
    issuer.close();
  }

  @BeforeEach
  void restoreSettings() throws IOException {
    write(SETTINGS);
    await()
        .until(() -> status("leaver") == 200 && !server.getBean(AccessReloader.class).isFailing());
  }

  private void write(String settings) throws IOException {
    DraftFile.write(directory.resolve("access.yml"), settings);
  }

  private String memberOf(String group) {
    return issuer.sign(
        issuer
            .claims("17")
            .claim("groups", group)
            .claim("email", "ada@example.com")
            .claim("email_verified", true)
            .build());
  }

  private int status(String token) {
    return new Api(port).get("/v1/kv/pay/limit", "Authorization", "Bearer " + token).status();
  }

  private CommandLineRunner shell(String token) {
    return new CommandLineRunner(
        Map.of("VARVE_URL", "http://127.0.0.1:" + port, "VARVE_TOKEN", token), false);
  }

  private Ended run(String token, String... command) {
    return shell(token).run(command);
  }

  @CanIgnoreReturnValue
  private String succeed(String token, String... command) {
    Ended ended = run(token, command);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out() + ended.err();
  }

  private JsonNode audit() {
    return new Api(port)
        .get("/v1/admin/audit", "Authorization", "Bearer root")
        .json()
        .path("lines");
  }

  @Test
  void commandsWithoutAPrefix_showTheKeysOfTheTeam() {
    String ada = memberOf("pay");
    succeed(ada, "put", "pay/limit", "2");

    assertThat(succeed(ada, "ls")).isEqualTo("pay/\nshared/\n");
    assertThat(succeed(ada, "ls", "shared")).isEqualTo("shared/a/\nshared/c/\n");
    assertThat(succeed(ada, "scan", "--reverse", "--limit", "2"))
        .isEqualTo("shared/c/1\t1\nshared/a/1\t1\n");
    for (String command : List.of("scan", "log --limit 99", "blame", "diff --from 0")) {
      assertThat(succeed(ada, command.split(" ")))
          .contains("pay/limit", "shared/c/1")
          .doesNotContain("web/", "shared/b");
    }
    assertThat(succeed(ada, "blame", "pay/limit")).contains("user:ada@example.com");
    assertThat(run(ada, "ls", "web").code()).isEqualTo(4);
  }

  @Test
  void prefixThatIsAName_opensItsFolderOnly() throws IOException {
    succeed("root", "put", "payroll/ada", "1");
    write(SETTINGS.replace("roles: [reader]", "roles: [reader], prefixes: [pay]"));

    await().until(() -> run("leaver", "get", "payroll/ada").code() == 4);

    assertThat(succeed("leaver", "ls")).isEqualTo("pay/\n");
    assertThat(succeed("leaver", "ls", "pay")).contains("pay/limit");
    assertThat(succeed("leaver", "scan")).contains("pay/limit").doesNotContain("payroll");
  }

  @Test
  void timeline_countsTheCommitsOfAllPrefixesOfTheTeam() {
    assertThat(
            new Api(port)
                .get("/v1/timeline?prefix=web/", "Authorization", "Bearer " + memberOf("pay"))
                .status())
        .isEqualTo(403);
    for (int flushes = 0; flushes < 2; flushes++) {
      assertThat(
              new Api(port)
                  .get("/v1/timeline?to=5", "Authorization", "Bearer " + memberOf("pay"))
                  .json()
                  .path("commits")
                  .asInt())
          .isEqualTo(3);
      assertThat(
              new Api(port)
                  .send("POST", "/v1/admin/flush", new byte[0], "Authorization", "Bearer root")
                  .status())
          .isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "pretty", "json", "ndjson"})
  void secret_isHiddenUntilItIsRevealed(String format) throws IOException {
    String ada = memberOf("pay");
    String key = "pay/secrets/" + format;
    long first =
        Long.parseLong(
            succeed(ada, "put", key, "{\"password\":\"hunter1\"}").replaceAll("\\D", ""));
    succeed(ada, "put", key, "{\"password\":\"hunter2\"}");
    succeed(ada, "queue", "add", key, "hunter3");

    for (String command :
        List.of(
            "scan",
            "history " + key,
            "diff --from " + first,
            "show " + first,
            "watch --limit 1 --after " + first,
            "queue jobs " + key)) {
      assertThat(succeed(ada, (command + " --output " + format).split(" ")))
          .as(command)
          .doesNotContain("hunter")
          .containsAnyOf("(secret", "\"secret\":true");
      assertThat(succeed(ada, (command + " --reveal --output " + format).split(" ")))
          .as(command)
          .contains("hunter");
    }
    Path release = Files.createDirectory(directory.resolve("release-" + format));
    Files.writeString(release.resolve(format), "hunter4");
    assertThat(
            run(
                    ada,
                    "apply",
                    release.toString(),
                    "--prefix=pay/secrets/",
                    "--dry-run",
                    "--output=" + format)
                .out())
        .doesNotContain("hunter")
        .contains(key);
    for (String revert :
        List.of("--dry-run --commit " + (first + 1), "--prefix pay/ --revision " + first)) {
      assertThat(succeed(ada, ("revert --output " + format + " " + revert).split(" ")))
          .contains("brings back an older secret in pay/secrets/", "olderSecrets")
          .doesNotContain("hunter");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "    typo: {groups: [new], roles: [write]}",
        "    typo: {group: [new], roles: [writer]}",
        "    typo: {groups: [new, roles: [writer]}",
        "    other: {{groups: [interns], roles: [reader]}",
        "prefixes: [pay/]",
        "---\nvarve.security.secret-prefixes: [other/]",
        "varve.security: {}"
      })
  void removedCaller_losesAccess_despiteAnInvalidEntry(String mistake) throws IOException {
    assertThat(status(memberOf("interns"))).isEqualTo(200);

    write(SETTINGS.replace("interns", "new").replace("leaver:", "# leaver:") + mistake);

    await()
        .untilAsserted(
            () ->
                assertThat(
                        audit()
                            .valueStream()
                            .filter(line -> line.at("/entry/name").asString("").contains(":"))
                            .limit(2)
                            .map(
                                line ->
                                    line.path("reason").asString()
                                        + " "
                                        + line.at("/entry/name").asString()))
                    .containsExactly("removed token:leaver", "changed grant:pay"));
    assertThat(
            Stream.of("leaver", memberOf("interns"), memberOf("new"), memberOf("pay"))
                .map(this::status))
        .containsExactly(401, 403, 403, 200);
    assertThat(new Api(port).get("/actuator/health").body()).contains("DEGRADED");
    assertThat(run("root", "access"))
        .returns(3, Ended::code)
        .extracting(Ended::out)
        .asString()
        .contains("grant:pay\tgroup pay\t")
        .doesNotContain("leaver");
  }

  /** Each case has the text before and after a change, a caller, and the status of its read. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          roles: [reader]      | roles: [metrics]                                 | leaver | 403
          roles: [reader]      | roles: [metrics                                  | leaver | 403
          roles: [reader]      | roles: [metric]                                  | leaver | 403
          roles: [reader]      | roles: [reader], roles: [metrics]                | leaver | 403
          roles: [reader]      | roles: [reader], prefixes: [web/]                | leaver | 403
          roles: [reader]      | roles: [reader], expires-at: 2020-01-01T00:00:00Z | leaver | 401
          roles: [reader]      | roles: [reader], expires-at: 2020-01-01          | leaver | 401
          roles: [reader]      | roles: [reader], expires-at: 2999-01-01          | leaver | 200
          roles: [reader]      | roles: [writer], prefixes: [pay, web/]           | leaver | 200
          [pay/, shared/a/,    | [shared/a/,                                      | pay    | 403
          [pay/, shared/a/,    | [pay/,                                           | pay    | 200
          """)
  void demotion_applies_despiteAMistake(String before, String after, String caller, int status)
      throws IOException {
    AccessReloader reloader = server.getBean(AccessReloader.class);
    for (String mistake : List.of("    typo: {", "    typo: {groups: [new], roles: [write]}")) {
      restoreSettings();

      write(SETTINGS.replace(before, after) + mistake);

      await().until(reloader::isFailing);
      assertThat(status(caller.equals("pay") ? memberOf("pay") : caller)).isEqualTo(status);
      assertThat(status("root")).isEqualTo(200);
    }
  }

  private Api.Response post(String token, String path, String json) {
    return new Api(port)
        .send(
            "POST",
            path,
            json.replace('\'', '"'),
            "Authorization",
            "Bearer " + token,
            "Content-Type",
            "application/json");
  }

  @Test
  void jobsOfARevokedCaller_canBeTakenBack() throws IOException {
    write(SETTINGS.replace("roles: [reader]", "roles: [writer]"));
    String first = succeed("root", "queue", "add", "jobs", "a").replace("id: ", "").strip();
    succeed("root", "queue", "add", "jobs", "b", "c");
    String claim = "{'queue':'jobs','limit':3,'lease':'P365D'}";
    await().until(() -> post("leaver", "/v1/queues/claim", claim).status() == 200);
    write(SETTINGS.replace("leaver:", "# leaver:"));
    await().until(() -> status("leaver") == 401);

    assertThat(succeed("root", "queue", "take-back", "jobs", first)).isEqualTo("takenBack: 1\n");
    assertThat(run("root", "queue", "take-back", "jobs", first).code()).isEqualTo(1);
    assertThat(run("root", "queue", "take-back", "jobs", "--caller=leaver").err())
        .contains("such as token:mailer");
    assertThat(succeed("root", "queue", "take-back", "jobs", "--caller=token:leaver"))
        .isEqualTo("takenBack: 2\n");

    assertThat(audit().toString()).contains("\"caller\":\"token:leaver\"");
    assertThat(post("root", "/v1/queues/claim", claim).json().path("jobs")).hasSize(3);
  }

  @Test
  void auditLog_hasOnlyChangesOfTags_andLimitsThemByTheIdOfTheCaller() {
    var lines = new ListAppender<ILoggingEvent>();
    var logger = (Logger) LoggerFactory.getLogger("varve.audit");
    lines.start();
    logger.addAppender(lines);
    try {
      for (int i = 0; i < 210; i++) {
        String token =
            issuer.sign(
                issuer.claims("18").claim("groups", "pay").claim("name", "name " + i % 5).build());
        String tag = "{'name':'t%s','prefix':'shared/a/'}".formatted(i < 3 ? 0 : i);
        assertThat(post(token, "/v1/tags", tag).status()).isEqualTo(200);
        if (i == 2) {
          assertThat(run(token, "tag", "--delete", "missing", "--prefix=shared/a/").code())
              .isEqualTo(1);
          assertThat(lines.list).hasSize(1);
          succeed(token, "tag", "--delete", "t0", "--prefix=shared/a/");
          assertThat(lines.list).hasSize(2);
        }
      }
    } finally {
      logger.detachAppender(lines);
    }
    // The calls may span two intervals, between which a summary is written.
    assertThat(lines.list).hasSizeBetween(100, 201);
  }

  @Test
  void removedCertificate_losesAccess_despiteAnInvalidEntry() throws IOException {
    String entry =
        "    robot: {certificate-subject: \"emailAddress=robot@example.com,CN=robot\", roles:"
            + " [reader]}\n";
    write(SETTINGS.replace("  grants:", entry + "  grants:"));
    await().until(() -> run("root", "access").out().contains("robot"));

    write(SETTINGS + "    typo: {");

    await().until(() -> server.getBean(AccessReloader.class).isFailing());
    assertThat(run("root", "access").out()).contains("leaver").doesNotContain("robot");
  }

  @Test
  void newSecretPrefix_appliesToARunningWatch_despiteAnInvalidEntry() throws Exception {
    var out = new ByteArrayOutputStream();
    var watch = new FutureTask<>(() -> shell("leaver").runWith("", out, "watch", "--prefix=web/"));
    Thread.ofPlatform().daemon().start(watch);
    Callable<String> printedAfterAPut =
        () -> {
          succeed("root", "put", "web/title", "plain");
          return out.toString(StandardCharsets.UTF_8);
        };
    await().until(printedAfterAPut, text -> text.contains("plain"));

    write(SETTINGS.replace("[pay/secrets/]", "[web/]") + "    typo: {groups: [a], roles: [write]}");

    await().until(printedAfterAPut, text -> text.contains("secret"));
    assertThat(succeed("root", "whoami", "--output=json")).contains("pay/secrets/");
    write(SETTINGS.replace("leaver:", "# leaver:"));
    assertThat(watch.get().code()).isEqualTo(4);
  }

  @Test
  void refusal_hasItsReasonInTheAuditLog() {
    Map.of(
            "guess",
            "not known",
            issuer.sign(issuer.claims("17").audience("other").build()),
            "another audience",
            issuer.sign(issuer.claims("17").issuer("https://other.example").build()),
            "another issuer",
            issuer.sign(
                issuer
                    .claims("17")
                    .issueTime(null)
                    .expirationTime(Date.from(Instant.EPOCH))
                    .build()),
            "expired",
            memberOf("pay") + "x",
            "not signed with a key",
            memberOf("other"),
            "No grant")
        .forEach(
            (token, reason) -> {
              assertThat(status(token)).isIn(401, 403);
              assertThat(
                      audit()
                          .valueStream()
                          .filter(line -> line.path("audit").asString().equals("refused"))
                          .findFirst()
                          .orElseThrow()
                          .path("reason")
                          .asString())
                  .contains(reason);
            });
  }

  @ParameterizedTest
  @CsvSource({
    "sub, '', 200, expiresInSeconds",
    "iss, '', 401, issuer",
    "aud, '', 401, audience",
    "nonce, '', 401, nonce",
    "sub, x, 401, state",
    "sub, &iss=https://other.example, 401, issuer"
  })
  void codeFlow_acceptsOnlyTheResponseToItsAttempt(
      String changedClaim, String afterState, int status, String text) {
    JsonNode begun = step("code", "{\"redirectUri\":\"http://127.0.0.1/console/\"}").json();
    ObjectNode attempt = begun.withObjectProperty("attempt");
    issuer.issue(
        issuer.sign(
            issuer
                .claims("17")
                .audience("varve")
                .claim("nonce", attempt.path("nonce").asString())
                .claim(changedClaim, "other")
                .build()));

    Api.Response response =
        step(
            "finish",
            attempt
                .put("query", "code=c&state=" + attempt.path("state").asString() + afterState)
                .toString());

    assertThat(begun.path("url").asString())
        .contains("code_challenge_method=S256")
        .doesNotContain(attempt.path("codeVerifier").asString());
    assertThat(response.status()).as(response.body()).isEqualTo(status);
    assertThat(response.body()).contains(text);
  }

  @Test
  void tokenRenewal_whileTheProviderIsDown_returns503() {
    issuer.fail();
    try {
      assertThat(step("renew", "{\"refreshToken\":\"r\"}").status()).isEqualTo(503);
      assertThat(status("root")).isEqualTo(200);
    } finally {
      issuer.recover();
    }
  }

  private Api.Response step(String name, String body) {
    return new Api(port).send("POST", "/sign-in/" + name, body, "Content-Type", "application/json");
  }

  @Test
  void watchAndWaitForALock_takeUpARotatedTokenFile() throws Exception {
    String before = SETTINGS.replace("[reader]", "[writer]");
    write(before);
    Path file = Files.writeString(directory.resolve("token"), "leaver\n");
    URI url = URI.create("http://127.0.0.1:" + port);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        VarveClient client = VarveClient.builder(url).tokenFile(file).build();
        VarveClient root = VarveClient.builder(url).token("root").build();
        WatchStream watch = client.watch(VarveScan.prefix("web/")).open()) {
      await().until(() -> !client.admin().caller().rights().write().isEmpty());
      HeldLock held = root.lock("web/lock").acquire();
      Future<HeldLock> waiter = threads.submit(() -> client.lock("web/lock").acquire());
      await()
          .until(() -> run("root", "locks", "--output", "json").out().contains("\"waiters\":[\""));

      Files.writeString(file, "successor\n");
      write(before.replace(TokenFixture.sha256("leaver"), TokenFixture.sha256("successor")));
      await().until(() -> audit().toString().contains("/v1/locks/acquire"));
      held.close();

      waiter.get().close();
      long revision = root.put("web/title", "2").revision();
      assertThat(
              Stream.generate(watch::next).filter(WatchEvent.Commit.class::isInstance).findFirst())
          .get()
          .extracting("revision")
          .isEqualTo(revision);
    }
  }

  @Test
  void archive_isEncrypted_andNeedsItsKey() throws IOException {
    Path archive = directory.resolve("archive");
    String other = directory.resolve("other").toString();
    String own = directory.resolve("keyset").toString();
    assertThat(succeed("root", "backup", archive.toString())).contains("was not verified");
    succeed("root", "backup", "new-key", other);
    succeed("root", "backup", "new-key", own);

    assertThat(Files.readString(archive, StandardCharsets.ISO_8859_1))
        .doesNotContain("pay/limit", "MANIFEST");
    assertThat(succeed("root", "backup", "verify", archive.toString(), "--keyset-file", own))
        .contains("storeId");
    assertThat(run("root", "backup", "verify", archive.toString()).err())
        .contains("no keyset is configured");
    assertThat(run("root", "backup", "verify", archive.toString(), "--keyset-file", other).err())
        .contains("which is not in " + other);
  }
}
