package io.varve.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.S3Server;
import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.model.api.StoreException;
import io.varve.testing.FreePorts;
import io.varve.web.Api;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Backs up servers to S3 under a recorded load and faults, and then compares restores to random
 * moments with the source and with the record.
 */
@NullMarked
final class BackupFaultRun implements AutoCloseable {
  /** How far the clock of the store may be from that of the test. */
  private static final long CLOCK_TOLERANCE_MS = 50;

  private static final Duration FAULT_DURATION = Duration.ofSeconds(2);

  private enum Fault {
    KILL_SERVER,
    KILL_S3,
    FAIL_UPLOADS,
    TRANSFER_LEADERSHIP
  }

  private final S3Server s3;
  private final Path directory;
  private final long seed;
  private final Random random;
  private final String url;
  private final Duration keepAge;
  private final CuttingProxy proxy;
  private final List<Integer> ports;
  private final List<Integer> peerPorts;
  private final Map<Integer, ServerProcess> servers = new TreeMap<>();
  private final VarveClient client;
  private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
  private int launches;

  BackupFaultRun(S3Server s3, Path directory, int nodes, Duration keepAge, long seed)
      throws IOException {
    this.s3 = s3;
    this.directory = directory;
    this.seed = seed;
    this.random = new Random(seed);
    this.url = "s3://" + S3Server.BUCKET + "/faults-" + nodes;
    this.keepAge = keepAge;
    this.proxy = new CuttingProxy(s3.port());
    this.ports = FreePorts.find(nodes);
    this.peerPorts = FreePorts.find(nodes);
    this.client =
        RecordedLoad.connect(
            ports.stream().map(port -> URI.create("http://127.0.0.1:" + port)).toList());
  }

  /**
   * Injects each fault {@code rounds} times, checks the restores, and returns what happened.
   *
   * @param awaitedRequests kinds of request that the bucket must get before the load ends
   */
  Map<String, Integer> run(int rounds, int restores, String... awaitedRequests) throws Exception {
    proxy.onResponse = this::countRequest;
    proxy.plan = cutOneIn(8);
    for (int node = 0; node < ports.size(); node++) {
      launch(node);
    }
    try (RecordedLoad load = new RecordedLoad(client, seed)) {
      // A node that joins has no earlier log, and would leave a gap if it led at once.
      // A new cluster has a leader only after all nodes have joined.
      patiently().until(() -> ports.size() == 1 || client.admin().cluster().leader() != null);
      awaitBackupOf(client.admin().status().revision());
      for (int round = 0; round < rounds; round++) {
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        faults.removeIf(fault -> fault == Fault.TRANSFER_LEADERSHIP && ports.size() == 1);
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
          Thread.sleep(random.nextLong(FAULT_DURATION.toMillis()));
          inject(fault);
          count(fault.name());
          awaitBackupOf(client.admin().status().revision());
        }
        // On a slow machine, the faults would leave no time for a checkpoint.
        int completed = counts.getOrDefault("PUT checkpoints", 0);
        patiently().until(() -> counts.getOrDefault("PUT checkpoints", 0) > completed);
      }
      // On a slow machine, the faults can also interrupt every run of the retention.
      for (String request : awaitedRequests) {
        patiently().untilAsserted(() -> assertThat(counts).containsKey(request));
      }
      load.finish();
      awaitBackupOf(load.commits.lastKey());
      proxy.close(); // ends the retention
      counts.put("commits", load.commits.size());
      counts.put("cut connections", proxy.cuts.get());
      check(load, restores);
    }
    return counts;
  }

  private void countRequest(String request) {
    if (request.matches("(PUT|DELETE) .*/(checkpoints|files|log)/.*")) {
      count(request.replaceFirst(" .*/(checkpoints|files|log)/.*", " $1"));
    }
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  private Function<String, CuttingProxy.Cut> cutOneIn(int requests) {
    Random choice = new Random(random.nextLong());
    CuttingProxy.Cut[] cuts = CuttingProxy.Cut.values();
    return _ -> cuts[choice.nextInt(requests) == 0 ? choice.nextInt(1, cuts.length) : 0];
  }

  private void launch(int node) throws IOException {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "--server.port=" + ports.get(node),
                "--varve.backup.url=" + url,
                "--varve.backup.endpoint=" + proxy.endpoint(),
                "--varve.backup.interval=4s",
                "--varve.backup.log-interval=300ms",
                "--varve.backup.keep-age=" + keepAge,
                "--varve.flush.interval=2s",
                "--varve.flush.min-bytes=1KB",
                "--varve.log.segment-bytes=1MB",
                "--varve.log.keep-age=5s",
                "--varve.prune.interval=2s"));
    if (ports.size() > 1) {
      settings.add("--varve.cluster.enabled=true");
      settings.add("--varve.cluster.node-id=n" + node);
      settings.add(
          IntStream.range(0, ports.size())
              .mapToObj(i -> "n%s=127.0.0.1:%s/%s".formatted(i, peerPorts.get(i), ports.get(i)))
              .collect(Collectors.joining(",", "--varve.cluster.members=", "")));
    }
    servers.put(
        node,
        ServerProcess.launch(
            Files.createDirectories(directory.resolve("n" + node)),
            "start-" + launches++,
            Stream.concat(Stream.of("-Xmx512m"), S3Server.JVM_CREDENTIALS.stream()).toList(),
            settings.toArray(String[]::new)));
  }

  private void inject(Fault fault) throws IOException, InterruptedException {
    switch (fault) {
      case KILL_SERVER -> {
        int node = leader();
        server(node).kill();
        launch(node);
        patiently().untilAsserted(server(node)::port);
      }
      case KILL_S3 -> {
        s3.kill();
        s3.start();
      }
      case FAIL_UPLOADS -> {
        var mostly = cutOneIn(1);
        proxy.plan =
            request -> request.startsWith("GET") ? CuttingProxy.Cut.NONE : mostly.apply(request);
        Thread.sleep(FAULT_DURATION);
        proxy.plan = cutOneIn(8);
      }
      case TRANSFER_LEADERSHIP -> {
        int successor = (leader() + 1) % ports.size();
        // Attempts to transfer to a node that lags would only interrupt the leader.
        long revision = client.admin().status().revision();
        patiently().untilAsserted(() -> assertHasReached(successor, revision));
        String next = "n" + successor;
        patiently()
            .pollInterval(FAULT_DURATION)
            .pollDelay(Duration.ZERO)
            .ignoreExceptions()
            .untilAsserted(() -> client.admin().transferLeadership(next));
      }
    }
  }

  private void assertHasReached(int node, long revision) throws IOException {
    assertThat(server(node).api().get("/v1/status").json().path("revision").asLong())
        .isGreaterThanOrEqualTo(revision);
  }

  private ServerProcess server(int node) {
    return Objects.requireNonNull(servers.get(node));
  }

  private int leader() {
    return ports.size() == 1
        ? 0
        : patiently()
            .ignoreExceptions()
            .until(
                () ->
                    Integer.parseInt(
                        Objects.requireNonNull(client.admin().cluster().leader()).substring(1)),
                _ -> true);
  }

  private static ConditionFactory patiently() {
    return await()
        .atMost(ServerProcess.PATIENCE.multipliedBy(2))
        .pollInterval(Duration.ofMillis(250));
  }

  private BackupLocation location() {
    return BackupLocation.of(url, s3.endpoint(), null);
  }

  private void awaitBackupOf(long revision) {
    try (ObjectStore objects = location().connect()) {
      patiently()
          .alias("the backup of revision " + revision)
          .until(
              () ->
                  BackupLocation.catalogs(objects).stream()
                      .flatMap(catalog -> catalog.ranges().stream())
                      .anyMatch(range -> range.toRevision() >= revision));
    }
  }

  private void check(RecordedLoad load, int restores) throws IOException {
    List<BackupCatalog.Range> ranges = location().verify(_ -> {}).getFirst().ranges();
    assertThat(ranges).as("the log is kept for the backup, so it has no gap").hasSize(1);
    BackupCatalog.Range range = ranges.getFirst();
    List<Long> revisions = List.copyOf(load.commits.tailMap(range.fromRevision()).keySet());
    counts.put("restorable commits", revisions.size());
    counts.put(
        "restorable seconds", (int) Duration.between(range.fromTime(), range.toTime()).toSeconds());
    assertThat(restore(null, load).revision()).isGreaterThanOrEqualTo(load.commits.lastKey());
    for (int done = 0; done < restores; ) {
      if (done % 2 == 0) {
        long revision = revisions.get(random.nextInt(revisions.size()));
        assertThat(restore(revision, load).revision()).isEqualTo(revision);
        count("restores to a revision");
        done++;
      } else if (checkTime(
          random.nextLong(range.fromTime().toEpochMilli(), range.toTime().toEpochMilli()), load)) {
        count("restores to a time");
        done++;
      }
    }
  }

  /** Returns false if the time is refused as lost in a crash. */
  private boolean checkTime(long timeMs, RecordedLoad load) throws IOException {
    Instant time = Instant.ofEpochMilli(timeMs);
    long revision;
    try {
      revision = restore(time, load).revision();
    } catch (StoreException e) {
      assertThat(e).hasMessageContaining("in a crash");
      assertThat(sourceAt(time).status()).as("the source at %s", time).isEqualTo(410);
      count("times refused as lost, also by the source");
      return false;
    }
    assertThat(load.commits.headMap(revision, true).values())
        .as("commits in the restore to %s", time)
        .allMatch(commit -> commit.sentMs() <= timeMs + CLOCK_TOLERANCE_MS);
    assertThat(load.commits.tailMap(revision, false).values())
        .as("commits missing from the restore to %s", time)
        .allMatch(commit -> commit.acknowledgedMs() >= timeMs - CLOCK_TOLERANCE_MS);
    Api.Response source = sourceAt(time);
    assertThat(source.status()).as(source.body()).isEqualTo(200);
    RecordedLoad.assertSame(
        stateOfSource(revision), stateOfSource(source.revision()), "the source at " + time);
    return true;
  }

  private Api.Response sourceAt(Instant time) throws IOException {
    return server(leader()).awaitStarted().api().get("/v1/count?at=" + time);
  }

  private RestoredState restore(@Nullable Object target, RecordedLoad load) throws IOException {
    RestoredState restored = RestoredState.of(location(), target, directory);
    RecordedLoad.assertSame(
        restored.keys(), stateOfSource(restored.revision()), "the source at " + target);
    load.assertExplains(restored.revision(), restored.keys());
    return restored;
  }

  private Map<VarveKey, RecordedLoad.Version> stateOfSource(long revision) {
    try (Stream<VarveEntry> entries = client.at(revision).scan(VarveScan.all())) {
      return entries.collect(
          Collectors.toMap(
              VarveEntry::key, entry -> RecordedLoad.Version.of(entry.revision(), entry.value())));
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
    servers.values().forEach(ServerProcess::close);
    proxy.close();
  }
}
