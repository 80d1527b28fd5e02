package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs unmodified clients of etcd against one server. Each test has keys of its own. */
final class EtcdClientsIT {
  private static final Path NODE_SOURCES =
      Path.of("modules/system-tests/src/test/resources/etcd-clients");

  @TempDir private static Path directory;
  @AutoClose private static Server server;
  @AutoClose private static Client jetcd;

  @BeforeAll
  static void start() throws IOException {
    server = Server.varve(directory);
    jetcd = Client.builder().endpoints("http://" + server.grpcAddress()).build();
  }

  @Test
  @Tag("smoke")
  void etcdctl_readsWritesAndWatches() throws Exception {
    long first = get(jetcd.getKVClient().put(bytes("ctl/a"), bytes("1"))).getHeader().getRevision();
    assertThat(etcdctl("put ctl/a 2 --prev-kv")).containsExactly("OK", "ctl/a", "1");
    assertThat(etcdctl("get ctl/a --rev=" + first)).containsExactly("ctl/a", "1");
    try (Program watch = startEtcdctl("watch ctl/ --prefix --rev=" + first)) {
      String txn = "value(\"ctl/a\") = \"2\"\n\nput ctl/b 3\n\nget ctl/a\n\n";
      assertThat(startEtcdctl("txn").type(txn).finish()).startsWith("SUCCESS");
      assertThat(etcdctl("get ctl/ --prefix --order=DESCEND --print-value-only"))
          .containsExactly("3", "2");
      assertThat(etcdctl("del ctl/a")).containsExactly("1");
      watch.awaitOutput("PUT\nctl/a\n1\nPUT\nctl/a\n2\nPUT\nctl/b\n3\nDELETE\nctl/a\n");
    }
  }

  @Test
  void etcdctl_managesALease() throws Exception {
    String id = etcdctl("lease grant 600").getFirst().split(" ", -1)[1];
    assertThat(etcdctl("put leased v --lease=" + id)).containsExactly("OK");
    assertThat(etcdctl("lease keep-alive --once " + id))
        .containsExactly("lease " + id + " keepalived with TTL(600)");
    assertThat(etcdctl("lease timetolive --keys " + id).getFirst()).endsWith("keys([leased])");
    assertThat(etcdctl("lease list")).contains(id);
    assertThat(etcdctl("lease revoke " + id)).containsExactly("lease " + id + " revoked");
    assertThat(etcdctl("get leased")).isEmpty();
  }

  @Test
  void etcdctl_describesTheServer() throws Exception {
    assertThat(etcdctl("endpoint health").getFirst()).contains("is healthy");
    assertThat(etcdctl("endpoint status --cluster").getFirst())
        .contains(server.grpcAddress(), "3.6.0", "true, false");
    assertThat(etcdctl("member list").getFirst()).contains("started", server.grpcAddress());
  }

  /** etcdctl runs the recipe itself, and jetcd leaves it to the server. */
  @Test
  void lock_ofEtcdctlAndOfJetcd_excludeEachOther() throws Exception {
    long lease = grant();
    try (Program first = startEtcdctl("lock --ttl=600 mutex")) {
      first.awaitOutput("mutex/");
      var second = jetcd.getLockClient().lock(bytes("mutex"), lease);
      awaitKeys("mutex/", 2);
      try (Program third = startEtcdctl("lock --ttl=600 mutex echo entered")) {
        awaitKeys("mutex/", 3);
        assertThat(second).isNotDone();
        first.terminate();
        ByteSequence key = get(second).getKey();
        assertThat(third.output()).isEmpty();
        get(jetcd.getLockClient().unlock(key));
        assertThat(third.finish()).contains("entered");
      }
    }
    awaitKeys("mutex/", 0);
  }

  @Test
  void election_passesFromJetcdToEtcdctl() throws Exception {
    var election = jetcd.getElectionClient();
    ByteSequence name = bytes("chair");
    assertThatThrownBy(() -> get(election.leader(name)))
        .hasCauseInstanceOf(NoLeaderException.class);
    var leader = get(election.campaign(name, grant(), bytes("java"))).getLeader();
    try (Program listener = startEtcdctl("elect --listen chair");
        Program candidate = startEtcdctl("elect chair go")) {
      listener.awaitOutput("\njava\n");
      awaitKeys("chair/", 2);
      get(election.proclaim(leader, bytes("java again")));
      listener.awaitOutput("\njava again\n");
      assertThat(candidate.output()).isEmpty();
      get(election.resign(leader));
      candidate.awaitOutput("\ngo\n");
      listener.awaitOutput("\ngo\n");
      assertThat(get(election.leader(name)).getKv().getValue()).isEqualTo(bytes("go"));
      assertThatThrownBy(() -> get(election.proclaim(leader, bytes("late"))))
          .hasCauseInstanceOf(NotLeaderException.class);
    }
  }

  @Test
  void etcdctl_makesAMirror() throws Exception {
    KV kv = jetcd.getKVClient();
    put("source/a", "1");
    put("source/b", "2");
    try (Program _ =
        startEtcdctl("make-mirror --prefix=source/ --dest-prefix=copy/ " + server.grpcAddress())) {
      awaitKeys("copy/", 2);
      get(kv.delete(bytes("source/a")));
      put("source/c", "3");
      await()
          .atMost(PATIENCE)
          .until(
              () -> etcdctl("get copy/ --prefix"), List.of("copy/b", "2", "copy/c", "3")::equals);
    }
  }

  @Test
  void jetcd_readsWritesAndWatches() throws Exception {
    KV kv = jetcd.getKVClient();
    ByteSequence key = bytes("java/key");
    long lease = grant();
    var leased = PutOption.builder().withLeaseId(lease).build();
    long first = get(kv.put(key, bytes("1"))).getHeader().getRevision();
    List<WatchEvent> events = new CopyOnWriteArrayList<>();
    var fromFirst = WatchOption.builder().withRevision(first).withPrevKV(true).build();
    try (var _ = jetcd.getWatchClient().watch(key, fromFirst, r -> events.addAll(r.getEvents()))) {
      var unchanged = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(first));
      for (boolean succeeds : List.of(true, false)) {
        var swap = kv.txn().If(unchanged).Then(Op.put(key, bytes("2"), leased));
        assertThat(get(swap.commit()).isSucceeded()).isEqualTo(succeeds);
      }
      var leases = jetcd.getLeaseClient();
      assertThat(get(leases.keepAliveOnce(lease)).getTTL()).isEqualTo(600);
      var withKeys = LeaseOption.builder().withAttachedKeys().build();
      assertThat(get(leases.timeToLive(lease, withKeys)).getKeys()).containsExactly(key);
      get(leases.revoke(lease));
      await().atMost(PATIENCE).until(() -> events.size() == 3);
    }
    assertThat(events)
        .map(e -> e.getEventType() + " " + e.getPrevKV().getValue() + e.getKeyValue().getValue())
        .containsExactly("PUT 1", "PUT 12", "DELETE 2");

    get(kv.compact(events.getLast().getKeyValue().getModRevision()));
    var failure = new CompletableFuture<Throwable>();
    var listener = Watch.listener(_ -> {}, failure::complete);
    try (var _ = jetcd.getWatchClient().watch(key, fromFirst, listener)) {
      assertThat(get(failure)).isInstanceOf(CompactedException.class);
    }
  }

  @Test
  void etcd3_passesItsTests() throws Exception {
    String npm = Program.find("npm");
    Path project = Files.createDirectory(directory.resolve("etcd3"));
    for (String file : List.of("package.json", "package-lock.json", "etcd3.js")) {
      Files.copy(NODE_SOURCES.resolve(file), project.resolve(file));
    }
    Program install =
        Program.start(project, npm, "ci", "--ignore-scripts", "--no-audit", "--prefer-offline");
    assertThat(install.awaitExit(Duration.ofMinutes(15))).as(install.output()).isZero();
    String address = "ETCD_ADDRESS=" + server.grpcAddress();
    assertThat(
            Program.start(project, "env", address, "node", "--test-reporter=tap", "etcd3.js")
                .finish())
        .contains("# pass 7");
  }

  /** This client parses each HTTP chunk as JSON, and accepts gzip. */
  @Test
  void etcd3gw_watchesLargeValuesOnBothPorts() throws Exception {
    String script =
        """
        import etcd3gw, itertools, os, sys
        for port in sys.argv[1:]:
            client = etcd3gw.client(host="127.0.0.1", port=int(port))
            start = int(client.status()["header"]["revision"]) + 1
            values = ["a", os.urandom(500).hex(), os.urandom(200_000).hex()] + ["b"] * 100
            for value in values:
                client.put("gw/key", value)
            events, cancel = client.watch_prefix("gw/", start_revision=start)
            seen = [event["kv"]["value"].decode() for event in itertools.islice(events, len(values))]
            print("equal:", seen == values, flush=True)
        os._exit(0)
        """;
    String python = Program.find("/usr/bin/python3");

    Program client =
        Program.start(
            directory, python, "-c", script, "" + server.httpPort(), "" + server.grpcPort());

    assertThat(client.finish()).isEqualTo("equal: True\nequal: True\n");
  }

  @Test
  void traefik_routesByKeysAndFollowsAChange() throws Exception {
    String traefik = Program.find("target/traefik/bin/traefik", "traefik");
    int port = FreePorts.find(1).getFirst();
    put(
        "traefik/http/services/s/loadbalancer/servers/0/url",
        "http://127.0.0.1:" + server.httpPort());
    put("traefik/http/routers/r/service", "s");
    put("traefik/http/routers/r/rule", "Path(`/version`)");
    try (Program _ =
        Program.start(
            directory,
            traefik,
            "--global.checknewversion=false",
            "--entrypoints.web.address=127.0.0.1:" + port,
            "--providers.providersthrottleduration=10ms",
            "--providers.etcd.endpoints=" + server.grpcAddress())) {
      Api proxy = new Api(port);
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> proxy.get("/version").body().contains("etcdserver"));
      assertThat(proxy.get("/health").body()).contains("404 page not found");
      put("traefik/http/routers/r/rule", "Path(`/health`)");
      await().atMost(PATIENCE).until(() -> proxy.get("/health").body().contains("\"health\""));
      assertThat(proxy.get("/version").body()).contains("404 page not found");
    }
  }

  private static Program startEtcdctl(String arguments) throws IOException {
    return server.etcdctl(directory, arguments.split(" ", -1));
  }

  private static List<String> etcdctl(String arguments) throws IOException, InterruptedException {
    return startEtcdctl(arguments).finish().lines().toList();
  }

  private static void put(String key, String value) throws Exception {
    get(jetcd.getKVClient().put(bytes(key), bytes(value)));
  }

  private static long grant() throws Exception {
    return get(jetcd.getLeaseClient().grant(600)).getID();
  }

  private static void awaitKeys(String prefix, long count) {
    var all = GetOption.builder().isPrefix(true).withCountOnly(true).build();
    await()
        .atMost(PATIENCE)
        .until(() -> get(jetcd.getKVClient().get(bytes(prefix), all)).getCount() == count);
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
