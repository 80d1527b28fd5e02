package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.testing.FreePorts;
import io.varve.web.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/** Runs the clients of etcd that need root or take minutes. */
@Tag("lab")
final class EtcdClientsLabIT {
  private static final String TOKEN = "the-token-of-patroni-in-this-test";
  private static final Duration FAILOVER_PATIENCE = Duration.ofMinutes(5);

  @TempDir private Path directory;

  /**
   * The check writes 150 keys a second for a minute. Its verdict on throughput and latency depends
   * on the load of the machine, and is therefore in {@code docs/benchmarks.md}.
   */
  @Test
  void etcdctl_checkPerf_getsNoErrorAndDeletesItsKeys(TestReporter reporter) throws Exception {
    try (Server server = Server.varve(directory);
        Program check = server.etcdctl(directory, "check", "perf")) {
      var _ = check.awaitExit(PATIENCE.multipliedBy(2));
      // A progress bar comes first, and the last line is the verdict.
      String output = check.output();
      List<String> verdicts = output.substring(output.lastIndexOf('%') + 1).lines().toList();
      reporter.publishEntry(verdicts.toString());
      assertThat(output)
          .containsPattern("Throughput (is|too low:) [1-9][0-9]* writes/s")
          .doesNotContain("too many errors");
      assertThat(verdicts).last().isIn("PASS", "FAIL");
      assertThat(server.etcdctl(directory, "get", "--prefix", "/etcdctl-check-perf/").finish())
          .isBlank();
    }
  }

  @Test
  void patroni_failsOver() throws Exception {
    try (Server server = Server.varve(directory)) {
      failOver("{host: '127.0.0.1:" + server.httpPort() + "'}");
    }
  }

  @Test
  void patroni_withAToken_failsOver() throws Exception {
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(UTF_8));
    try (Server server =
        Server.varve(
            directory,
            "--varve.security.mode=token",
            "--varve.security.tokens.patroni.sha256=" + HexFormat.of().formatHex(hash),
            "--varve.security.tokens.patroni.roles=writer",
            "--varve.security.tokens.patroni.prefixes=etcd/k//service/")) {
      failOver(
          "{host: '127.0.0.1:%s', username: patroni, password: %s}"
              .formatted(server.httpPort(), TOKEN));
    }
  }

  /** Kills the primary with its Patroni, so that only the expiry of its lease frees the lock. */
  private void failOver(String etcd) throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (Member first = new Member("first", etcd)) {
      first.awaitRole("primary");
      first.sql("create table t as select 1 as n");
      try (Member second = new Member("second", etcd)) {
        second.awaitRole("replica");
        assertThat(second.sql("select n from t")).isEqualTo("1");
        first.kill();
        second.awaitRole("primary");
        second.sql("insert into t values (2)");
        assertThat(second.sql("select sum(n) from t")).isEqualTo("3");
      }
    }
  }

  /** A Patroni with its PostgreSQL, both run by the user postgres. */
  private final class Member implements AutoCloseable {
    private final List<Integer> ports = FreePorts.find(2);
    private final Path home;
    private final Program patroni;

    Member(String name, String etcd) throws IOException {
      String program = Program.find("patroni");
      home = Files.createDirectory(directory.resolve(name));
      var users = home.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(home, users.lookupPrincipalByName("postgres"));
      Files.writeString(
          home.resolve("patroni.yml"),
          """
          scope: test
          name: %1$s
          etcd3: %2$s
          restapi: {listen: '127.0.0.1:%3$s', connect_address: '127.0.0.1:%3$s'}
          watchdog: {mode: 'off'}
          bootstrap:
            dcs: {ttl: 20, loop_wait: 2, retry_timeout: 8}
            initdb: [no-sync, {auth: trust}]
          postgresql:
            listen: 127.0.0.1:%4$s
            connect_address: 127.0.0.1:%4$s
            bin_dir: %5$s
            data_dir: %6$s/data
            pgpass: %6$s/pgpass
            parameters: {unix_socket_directories: ''}
            authentication: {superuser: {username: postgres}, replication: {username: replicator}}
          """
              .formatted(name, etcd, ports.getFirst(), ports.getLast(), postgresPrograms(), home));
      patroni =
          Program.start(
              home,
              "setpriv",
              "--reuid=postgres",
              "--regid=postgres",
              "--init-groups",
              "--reset-env",
              program,
              "patroni.yml");
    }

    private static Path postgresPrograms() throws IOException {
      try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
        return versions
            .map(version -> version.resolve("bin"))
            .filter(programs -> Files.exists(programs.resolve("initdb")))
            .max(Comparator.naturalOrder())
            .orElseThrow();
      }
    }

    void awaitRole(String role) {
      Api api = new Api(ports.getFirst());
      await()
          .atMost(FAILOVER_PATIENCE)
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                assertThat(api.get("/" + role).status()).as(patroni.output()).isEqualTo(200);
                assertThat(sql("select pg_is_in_recovery()"))
                    .isEqualTo(role.equals("replica") ? "t" : "f");
              });
    }

    String sql(String statement) throws IOException, InterruptedException {
      String url = "postgresql://postgres@127.0.0.1:" + ports.getLast();
      return Program.start(home, postgresPrograms() + "/psql", "-XAtc", statement, url)
          .finish()
          .strip();
    }

    /** PostgreSQL is not a child of Patroni. It exits at once on {@code SIGQUIT}. */
    void kill() throws IOException {
      patroni.close();
      Path file = home.resolve("data/postmaster.pid");
      if (Files.exists(file)) {
        String pid = Files.readAllLines(file).getFirst();
        new ProcessBuilder("/bin/kill", "-QUIT", pid).start().onExit().join();
        await().atMost(PATIENCE).until(() -> !Files.exists(file));
      }
    }

    @Override
    public void close() throws IOException {
      kill();
    }
  }
}
