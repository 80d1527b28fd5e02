package io.varve.aging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import io.varve.ServerProcess;
import io.varve.aging.Growth.Allowance;
import io.varve.backup.ContinuousBackup;
import io.varve.mirror.MirrorRegistry;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.mvcc.read.Snapshot;
import io.varve.testing.FreePorts;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Half a year in the life of a small team's store and its mirror, with default settings. Nothing
 * may grow while the data does not, except for what {@link #MAY_GROW} lists.
 *
 * <p>The jobs run once for each hour of the store's time. So whatever grows with each flush or each
 * upload of the log grows here too, but more slowly than in real time.
 */
@Tag("lab")
final class AgingLabIT {
  private static final Logger log = LoggerFactory.getLogger(AgingLabIT.class);

  /** A shorter run is for work on this test; it ends before some sizes have settled. */
  private static final int DAYS = Integer.getInteger("varve.aging.days", 180);

  private static final Duration PAUSE = Duration.ofMinutes(12);
  private static final long MIB = 1 << 20;
  private static final Duration RECENT = Duration.ofHours(12);

  /** "What grows with age" in docs/operate/operations.md has their sizes. */
  private static final List<Allowance> MAY_GROW =
      List.of(
          // A deleted key without a TTL keeps its versions, and they keep their commit times.
          Allowance.perJob(".* versions team/queue/_(jobs|deliveries)/ rows", 2),
          Allowance.perJob(".* versions team/queue/_(jobs|deliveries)/ bytes", 230),
          Allowance.perJob(".* file db/#.sst bytes", 100),
          // The more versions there are, the rarer is the sweep of times and authors.
          Allowance.perJob(".* meta time/ rows", 3),
          Allowance.perJob(".* meta time/ bytes", 80),
          new Allowance(".* meta author/ rows", 0, 2, "with the jobs of the queue"),
          Allowance.perJob(".* meta key-count/ rows", 3),
          Allowance.perJob(".* meta key-count/ bytes", 80),
          // Each version has an entry in the change index, and as many entries may be dead.
          Allowance.perJob(".* meta change/ bytes", 200),
          new Allowance(".* meta change/ rows", 0, 2, "with the jobs of the queue"),
          // These fill up to their bounds, and some then begin again.
          Allowance.bounded(".* file db/MANIFEST# bytes", MIB + MIB / 16),
          Allowance.bounded(".* file db/#.log bytes", 8 * MIB),
          Allowance.bounded(".* file db/LOG.* bytes", 20 * MIB),
          Allowance.bounded(".* file log/#/.* bytes", 128 * MIB),
          Allowance.bounded(".* heap SegmentIndex.positions", 2048),
          Allowance.bounded(".* heap TombstoneRunCache.runs", 1024),
          Allowance.bounded(".* heap WaitLines.withdrawn", 1000),
          Allowance.bounded(".* heap AuditLog.recent", 200),
          Allowance.bounded(".* heap AuditLine.parameters", 200 * 16), // of those lines
          Allowance.bounded(".* block cache bytes", 128 * MIB),
          // One reading a second for a minute of real time, which outlasts some runs of the source.
          Allowance.bounded(".* heap TransactionRateWindow.readings", 64),
          Allowance.bounded(".* heap TransactionCounts.byOutcome", 64 * 5), // of those readings
          // One task for each file, if a census meets a scrub.
          Allowance.bounded(".* heap ScrubJob.remaining", 64),
          // These depend on whether a census meets a compaction or an upload.
          Allowance.bounded(".* file (db/#.sst|.*tmp/.*) count", 32),
          Allowance.bounded(".* file (db/ingest|.*tmp)/.* bytes", 4 * MIB),
          // Each of its 29 checkpoints has a copy of the MANIFEST and of RocksDB's WAL.
          Allowance.bounded("backup file #/files/# bytes", 29 * 4 * MIB));

  private final FastClock clock = new FastClock();
  private final Growth growth = new Growth(MAY_GROW);
  private final Map<Integer, Long> reopenMsByDay = new TreeMap<>();
  private final Path backups;
  private final AgingServer source;
  private final AgingServer mirror;
  private final HttpTeam http;
  private final EtcdTeam etcd;
  private long fewestNativeHandles = Long.MAX_VALUE;

  AgingLabIT(@TempDir Path directory) {
    int etcdPort = FreePorts.find(1).getFirst();
    backups = directory.resolve("backups");
    source =
        new AgingServer(
            directory.resolve("source"),
            clock,
            "--varve.etcd.enabled=true",
            "--varve.etcd.port=" + etcdPort,
            "--varve.backup.url=file:" + backups);
    mirror =
        new AgingServer(
            directory.resolve("mirror"),
            clock,
            "--varve.mirrors.team.url=" + source.url(),
            "--varve.mirrors.team.prefix=team/");
    http = new HttpTeam(source.url());
    etcd = new EtcdTeam(etcdPort);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void halfAYear_leavesOnlyTheListedGrowth() throws InterruptedException {
    try (source;
        mirror;
        http;
        etcd) {
      for (int day = 0; day < DAYS; day++) {
        if (restartsOn(day)) {
          reopenMsByDay.put(day, source.restart().toMillis());
          etcd.reconnect();
          etcd.awaitExpiry();
          http.awaitQuietWatch(source.store().visible().value());
          awaitMirror();
        }
        for (int hour = 24 * day; hour < 24 * (day + 1); hour++) {
          live(hour);
        }
        growth.add(census());
      }
      log.info("The peaks of all sizes:\n{}", growth.table());
      log.info("Reopening of the source in ms, by day: {}", reopenMsByDay);
      log.info("Reopening of the mirror in ms, at the end: {}", mirror.restart().toMillis());

      http.assertIntact(24 * DAYS);
      etcd.assertIntact();
      assertThat(backup().catchUp()).isTrue();
      assertThat(List.of(source, mirror))
          .as("logs are trimmed")
          .allMatch(server -> server.store().commitReader().base() > 0);
    }
    assertThat(growth.failures()).isEmpty();
  }

  /**
   * The second half has both the longest run and as many restarts as the first, so that it shows
   * what grows between restarts and what grows with each. The mirror runs throughout.
   */
  private static boolean restartsOn(int day) {
    return day < DAYS / 2 ? day % 10 == 9 : day >= DAYS - DAYS / 20;
  }

  private void live(int hour) throws InterruptedException {
    http.configure(hour);
    clock.skip(PAUSE);
    http.logIn(hour);
    clock.skip(PAUSE);
    http.addJob();
    http.finishJob();
    clock.skip(PAUSE);
    http.workUnderLock();
    clock.skip(PAUSE);
    etcd.deploy(hour);
    clock.skip(PAUSE);
    source.runJobs();
    mirror.runJobs();
    assertThat(backup().uploadLog()).isTrue();
  }

  private ContinuousBackup backup() {
    return source.beans().getBean(ContinuousBackup.class);
  }

  private Census census() {
    awaitMirror();
    await().atMost(ServerProcess.PATIENCE).until(this::hasRecentCheckpoint);
    for (AgingServer server : List.of(source, mirror)) {
      var _ = server.store().flush(); // the mirror may have been behind at its last flush
      server.runJobs();
    }
    awaitNoLeakedNativeHandles();
    Census census = new Census();
    census.addServer("source", source);
    census.addServer("mirror", mirror);
    census.addFiles("backup", backups);
    census.add("process threads", ManagementFactory.getThreadMXBean().getThreadCount());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      census.add("process open files", system.getOpenFileDescriptorCount());
    }
    return census;
  }

  /**
   * The count covers the whole process, and is higher while a background job has a checkpoint open.
   * Afterward, the count must return to its lowest value of all earlier days.
   */
  private void awaitNoLeakedNativeHandles() {
    fewestNativeHandles =
        await("at most " + fewestNativeHandles + " native handles")
            .atMost(ServerProcess.PATIENCE)
            .until(
                () -> source.store().storage().stats().memory().openHandles(),
                open -> open <= fewestNativeHandles);
  }

  /** An upload takes hours of the store's time, and the next one is due only as that passes. */
  private boolean hasRecentCheckpoint() {
    boolean isRecent = backup().checkpointAge().compareTo(RECENT) < 0;
    if (!isRecent) {
      clock.skip(PAUSE);
    }
    return isRecent;
  }

  private void awaitMirror() {
    await().atMost(ServerProcess.PATIENCE).until(() -> teamKeys(mirror).equals(teamKeys(source)));
    assertThat(mirror.beans().getBean(MirrorRegistry.class).find("team").status().copies())
        .as("copies of the whole range")
        .isOne();
  }

  private static List<?> teamKeys(AgingServer server) {
    try (Snapshot now = server.store().snapshot()) {
      var all = new ScanOptions(1000, Long.MAX_VALUE, false);
      List<Entry> entries = now.scan(KeyRange.prefix(Key.of("team/")), all).entries();
      return entries.stream().map(entry -> Map.entry(entry.key(), entry.value())).toList();
    }
  }
}
