package io.varve.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.chart.ChartGrid;
import io.varve.dashboard.PrometheusProcess.Sample;
import io.varve.evm.rpc.TestRpc;
import io.varve.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every query of the dashboard and the alert rules on a real Prometheus that scrapes a server
 * under load. The server is a one-node cluster with a chain, a backup and the etcd API, because
 * each of these features has panels.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PrometheusIT {
  private static final Path DASHBOARD = Path.of("grafana-dashboard.json");
  private static final Path ALERTS = Path.of("docs", "monitoring", "varve-alerts.yml");
  private static final Path PICTURES = Path.of("docs", "monitoring");
  private static final boolean WRITE = Boolean.getBoolean("varve.documents.write");

  /** A picture of two minutes says more; in a build half a minute is enough for every query. */
  private static final int SCRAPES = WRITE ? 120 : 30;

  private static final int THREADS = 4;

  /** A picture shows the server at full speed; in a build a few rounds move every metric. */
  private static final int ROUNDS_PER_TURN = WRITE ? 1_000_000 : 2 * THREADS;

  private @Nullable ServerProcess server;
  private @Nullable PrometheusProcess started;
  private @Nullable WatchedLoad done;
  private Instant from = Instant.EPOCH;
  private Instant to = Instant.EPOCH;

  @BeforeAll
  void watchALoad(@TempDir Path directory) throws Exception {
    boolean there = PrometheusProcess.isInstalled();
    if ("true".equals(System.getenv("CI"))) {
      assertThat(there).as("prometheus is on the path").isTrue();
    }
    assumeThat(there)
        .as("prometheus is not on the path, so no query is tried against a real one")
        .isTrue();
    List<String> settings = new ArrayList<>(List.of(ServerProcess.clusterOfOne()));
    settings.add("--varve.flush.interval=1h");
    settings.add("--varve.prune.interval=1h");
    settings.add("--varve.disk.max-store-bytes=10GB");
    settings.add("--varve.backup.url=file:" + directory.resolve("backup"));
    settings.add("--varve.evm.enabled=true");
    settings.add("--varve.evm.dev=true");
    settings.add("--varve.evm.chain-id=31337");
    settings.add("--varve.etcd.enabled=true");
    settings.add("--varve.etcd.port=" + FreePorts.find(1).getFirst());
    ServerProcess running =
        ServerProcess.start(
            directory, "server", List.of("-Xmx512m"), settings.toArray(String[]::new));
    server = running;
    running.awaitLeader();
    PrometheusProcess prometheus = PrometheusProcess.start(directory, running.port(), ALERTS);
    started = prometheus;
    // The metrics of flushes leave out that of a checkpoint, so it must not take part of the load.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> running.api().get("/v1/admin/backups").body().contains("fromRevision"));
    WatchedLoad load = new WatchedLoad(running.api(), TestRpc.at(running.port(), "/v1/evm/main"));
    done = load;
    from = Instant.now().plusSeconds(2);
    work(load, prometheus);
    awaitScrapeOf(load, prometheus);
    to = Instant.now();
  }

  /** Until Prometheus has seen enough of it. */
  private static void work(WatchedLoad load, PrometheusProcess prometheus) throws Exception {
    load.hold();
    AtomicBoolean enough = new AtomicBoolean();
    Semaphore rounds = new Semaphore(0, true);
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      List<Future<?>> workers =
          IntStream.range(0, THREADS)
              .<Future<?>>mapToObj(
                  thread ->
                      threads.submit(
                          () -> {
                            for (int round = 0; !enough.get(); round++) {
                              rounds.acquireUninterruptibly();
                              load.round(thread, round);
                            }
                          }))
              .toList();
      try {
        for (int turn = 0; scrapes(prometheus) < SCRAPES; turn++) {
          rounds.release(ROUNDS_PER_TURN);
          load.useChain();
          load.useEtcd();
          load.flush();
          load.prune();
          if (turn % 10 == 0) {
            load.checkpoint();
          }
          awaitScrapes(prometheus, scrapes(prometheus) + 2);
          assertThat(workers).noneMatch(Future::isDone);
        }
        var _ = load.begin(); // stays open, and so keeps prune from going on
      } finally {
        enough.set(true);
        rounds.release(THREADS);
      }
      for (Future<?> worker : workers) {
        worker.get(1, TimeUnit.MINUTES);
      }
    }
  }

  private static double scrapes(PrometheusProcess prometheus) {
    return prometheus.query("count_over_time(up{job=\"varve\"}[10m])").stream()
        .mapToDouble(Sample::value)
        .sum();
  }

  private static void awaitScrapes(PrometheusProcess prometheus, double count) {
    await().atMost(Duration.ofMinutes(1)).until(() -> scrapes(prometheus) >= count);
  }

  /** Until Prometheus has the numbers of the whole load, which no other transaction changes. */
  private static void awaitScrapeOf(WatchedLoad load, PrometheusProcess prometheus) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> seen(prometheus, "varve_txn_completed_total{outcome=\"committed\"}"),
            count -> count == load.committed.doubleValue());
    awaitScrapes(prometheus, scrapes(prometheus) + 2); // and what is looked at now and then
  }

  private static double seen(PrometheusProcess prometheus, String series) {
    return prometheus.query(series).stream().mapToDouble(Sample::value).sum();
  }

  @AfterAll
  void stop() {
    if (started != null) {
      started.close();
    }
    if (server != null) {
      server.close();
    }
  }

  private PrometheusProcess prometheus() {
    assertThat(started).isNotNull();
    return started;
  }

  private WatchedLoad load() {
    assertThat(done).isNotNull();
    return done;
  }

  private double value(String query) {
    return prometheus().value(query);
  }

  private static String withoutVariables(String query) {
    return query
        .replace("$__rate_interval", "30s")
        .replace("$namespace", ".*")
        .replace("$instance", ".*");
  }

  @Test
  void everyQueryOfTheDashboard_returnsData() throws Exception {
    List<String> queries = DashboardTest.queries(DASHBOARD);
    assertThat(queries).hasSizeGreaterThan(50);
    assertThat(queries).allSatisfy(query -> assertHasData(withoutVariables(query)));
  }

  /** On a store that is well they say nothing; as a question with a yes or no they must answer. */
  @Test
  void everyAlertRule_returnsData() throws Exception {
    List<String> rules = AlertRulesTest.expressions();
    assertThat(rules).hasSizeGreaterThan(20);
    assertThat(rules).allSatisfy(rule -> assertHasData(PromQuery.withBool(rule)));
  }

  private void assertHasData(String query) {
    List<Sample> samples = prometheus().query(query);
    assertThat(samples).as("no data: %s", query).isNotEmpty();
    assertThat(samples).as("no number: %s", query).anyMatch(each -> !Double.isNaN(each.value()));
  }

  /** Of a store that is well, on a machine whose disk and memory are their own business. */
  @Test
  void noAlert_isRaised() {
    List<Sample> raised = prometheus().query("ALERTS{alertstate=\"firing\"}");
    assertThat(raised)
        .filteredOn(alert -> !alert.labels().getOrDefault("alertname", "").matches("VarveDisk.*"))
        .isEmpty();
  }

  @Test
  void counters_matchTheLoad() {
    WatchedLoad load = load();
    String completed = "sum(varve_txn_completed_total{outcome=\"%s\"})";
    assertThat(value(completed.formatted("committed"))).isEqualTo(load.committed.doubleValue());
    assertThat(value(completed.formatted("conflict"))).isEqualTo(load.conflicted.doubleValue());
    assertThat(value(completed.formatted("aborted"))).isEqualTo(load.aborted.doubleValue());
    assertThat(value(completed.formatted("error"))).isZero();
    assertThat(value("sum(varve_txn_conflicts_total)")).isEqualTo(load.conflicted.doubleValue());
    assertThat(value("sum(varve_txn_begun_total) - sum(varve_txn_completed_total)")).isEqualTo(1);
    assertThat(value("sum(varve_txn_duration_seconds_count)"))
        .isEqualTo(value("sum(varve_txn_completed_total)"));
    double blocks = 1 + 2 * load.chainRounds.doubleValue();
    double records =
        load.committed.doubleValue()
            + blocks
            + load.etcdRounds.doubleValue()
            + 1 // the state of the etcd API
            + load.prunes.doubleValue()
            + 2; // the secret of page tokens, the hold
    assertThat(value("sum(varve_commit_batch_size_sum)")).isEqualTo(records);
    assertThat(value("max(varve_revision_current)")).isEqualTo(records);
    assertThat(value("sum(varve_txn_commit_duration_seconds_count{phase=\"wal\"})"))
        .isEqualTo(load.committed.doubleValue());
  }

  @Test
  void chainMetrics_matchTheLoad() {
    double rounds = load().chainRounds.doubleValue();
    assertThat(prometheus().query("varve_evm_transactions_total"))
        .extracting(Sample::value)
        .containsExactly(rounds, rounds, rounds);
    assertThat(value("max(varve_evm_block_number)")).isEqualTo(2 * rounds);
    assertThat(value("sum(varve_evm_block_execution_seconds_count)")).isEqualTo(2 * rounds);
    String sends = "sum(varve_evm_rpc_calls_total{kind=\"send\",outcome=\"%s\"})";
    assertThat(value(sends.formatted("ok"))).isEqualTo(2 * rounds);
    assertThat(value(sends.formatted("refused"))).isEqualTo(rounds);
  }

  @Test
  void etcdMetrics_matchTheLoad() {
    double rounds = load().etcdRounds.doubleValue();
    assertThat(value("sum(varve_etcd_calls_seconds_count{method=\"lease\"})")).isEqualTo(rounds);
    assertThat(value("sum(varve_etcd_calls_seconds_count{method=\"range\"})"))
        .isEqualTo(2 * rounds);
    assertThat(value("sum(varve_etcd_errors_total{code=\"invalid_argument\"})")).isEqualTo(rounds);
    assertThat(value("max(varve_etcd_leases)")).isEqualTo(rounds);
  }

  @Test
  void maintenanceMetrics_matchTheLoad() {
    WatchedLoad load = load();
    assertThat(value("sum(varve_job_runs_total{exported_job=\"flush\",result=\"ok\"})"))
        .isEqualTo(load.flushes.doubleValue());
    assertThat(value("sum(varve_job_runs_total{exported_job=\"prune\",result=\"ok\"})"))
        .isEqualTo(load.prunes.doubleValue());
    assertThat(value("sum(varve_job_runs_total{result=\"failed\"})")).isZero();
    assertThat(value("sum(varve_flush_bytes_total)")).isPositive();
    assertThat(value("sum(varve_flush_versions_total) + sum(varve_flush_collapsed_total)"))
        .isPositive()
        .isLessThanOrEqualTo(
            load.committed.doubleValue() + load.chainWrites() + load.etcdRounds.doubleValue() + 1);
    assertThat(value("sum(varve_prune_versions_total)"))
        .isPositive()
        .isLessThan(value("sum(varve_flush_versions_total)"));
    assertThat(value("sum(varve_wal_bytes_total)"))
        .isBetween((double) load.bytesPut(), 3.0 * load.bytesPut());
  }

  @Test
  void sizesAndAges_arePlausible() {
    assertThat(value("max(varve_txn_active)")).isEqualTo(1);
    assertThat(value("max(varve_txn_oldest_age_seconds)")).isBetween(0.1, 300.0);
    assertThat(value("max(varve_gc_hold_age_seconds{holder=\"hold\"})")).isBetween(10.0, 300.0);
    assertThat(value("max(varve_backup_age_seconds)"))
        .isLessThan(value("max(varve_backup_checkpoint_age_seconds)"));
    assertThat(prometheus().query("sort(varve_backup_interval_seconds)"))
        .extracting(sample -> sample.labels().get("kind") + " " + sample.value())
        .containsExactly("log 10.0", "checkpoint 21600.0");
    assertThat(value("sum(varve_engine_state)")).isEqualTo(1);
    assertThat(value("max(varve_engine_state{state=\"open\"})")).isEqualTo(1);
    assertThat(value("max(varve_revision_durability_lag)")).isZero();
    assertThat(value("max(varve_process_rss_bytes)")).isBetween(100e6, 4e9);
    assertThat(value("max(varve_db_bytes)")).isBetween(1e4, 1e9);
    assertThat(value("max(varve_keys_estimate)")).isBetween(0.0, 10_000.0);
    assertThat(value("sum(rate(varve_txn_completed_total{outcome=\"committed\"}[10m]))"))
        .isPositive();
  }

  /** The pictures of the guide; written when documents are. */
  @Test
  void pictures_showTheLoad() throws Exception {
    MonitoringPictures pictures = new MonitoringPictures(prometheus(), from, to);
    save("overview.svg", pictures.overview());
    save("engine.svg", pictures.engine());
  }

  private static void save(String name, ChartGrid picture) throws Exception {
    String svg = picture.svg();
    assertThat(svg.split("<polyline", -1)).hasSizeGreaterThan(10);
    if (WRITE) {
      Files.writeString(PICTURES.resolve(name), svg);
    }
  }
}
