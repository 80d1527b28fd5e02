package io.varve.dashboard;

import static io.varve.dashboard.Panel.lines;
import static io.varve.dashboard.Panel.name;
import static io.varve.dashboard.Panel.number;

/** Panels about what clients see: state, transactions, latency, versions. */
final class TransactionPanels {
  private static final String OPS = "ops";
  private static final String SECONDS = "s";
  private static final String BYTES = "bytes";
  private static final String BYTES_PER_SECOND = "Bps";
  private static final String RATIO = "percentunit";
  private static final String COUNT = "short";
  private static final String GREEN = "green";
  private static final String YELLOW = "yellow";
  private static final String ORANGE = "orange";
  private static final String RED = "red";

  /** Chooses requests to the store, and none to the actuator. */
  private static final String OURS = "uri=~\"/v1/.*\"";

  /** Leaves out watches, which last for as long as their clients like. */
  private static final String TIMED = OURS + ",uri!=\"/v1/watch\"";

  private TransactionPanels() {}

  static Panel[] overviewNumbers() {
    return new Panel[] {
      number("Engine state", COUNT)
          .shows("State of the store; of several stores, the worst.")
          .query(
              "state",
              "max(0 * varve_engine_state{state=~\"open|following\",$here}"
                  + " or varve_engine_state{state=\"read_only\",$here}"
                  + " or 2 * varve_engine_state{state=\"reopening\",$here}"
                  + " or 3 * varve_engine_state{state=\"restoring\",$here}"
                  + " or 4 * varve_engine_state{state=\"closed\",$here})")
          .map(0, "open", GREEN)
          .map(1, "read-only", ORANGE)
          .map(2, "reopening", RED)
          .map(3, "restoring", ORANGE)
          .map(4, "closed", RED)
          .whenBad(
              "If it is not open, `/actuator/health` tells the reason; see VarveEngineNotOpen."),
      number("Alarm", COUNT)
          .shows("The alarm that delays or refuses writes.")
          .query(
              "alarm",
              "max(varve_alarm{type=\"stall\",$here}"
                  + " or 2 * varve_alarm{type=\"quota\",$here}"
                  + " or 3 * varve_alarm{type=\"disk\",$here}"
                  + " or 4 * varve_writes_stuck{$here})")
          .map(0, "none", GREEN)
          .map(1, "stall", ORANGE)
          .map(2, "quota", RED)
          .map(3, "disk", RED)
          .map(4, "writes hang", RED)
          .whenBad("`/actuator/health/writes` tells more; free disk space, or slow writers down."),
      number("Uptime", SECONDS)
          .shows("Time since the start of the process; of several, the youngest.")
          .query("uptime", "min(time() - process_start_time_seconds{$here} $varve)")
          .from(0, YELLOW)
          .from(300, GREEN)
          .whenBad("If it is short without a planned restart, look for an exit code or a kill."),
      name("Version")
          .shows("The running version, with Java's and RocksDB's.")
          .query(
              "{{version}} (Java {{java}}, RocksDB {{rocksdb}})",
              "max by (version, java, rocksdb) (varve_build_info{$here})")
          .whenBad("More than one version means an upgrade that is not finished."),
      number("Open transactions", COUNT)
          .shows("Transactions that have begun and not ended.")
          .query("open", "sum(varve_txn_active{$here})")
          .from(8000, ORANGE)
          .whenBad("Near the limit of 10,000, clients forget to end them: look for 429."),
      number("HTTP errors", RATIO)
          .shows("Share of requests to /v1 that failed with 5xx.")
          .query(
              "5xx",
              requests(OURS + ",status=~\"5..\"") + " / clamp_min(" + requests(OURS) + ", 1e-9)")
          .from(0.001, YELLOW)
          .from(0.01, RED)
          .whenBad("See Rejected requests for the reason, and the log for 500."),
    };
  }

  static Panel[] transactions() {
    String completed = "varve_txn_completed_total{outcome";
    return new Panel[] {
      lines("Transactions per second", OPS)
          .shows("Transactions that began, and that committed.")
          .query("begun", "sum(rate(varve_txn_begun_total{$here}[$rate]))")
          .query("committed", "sum(rate(" + completed + "=\"committed\",$here}[$rate]))")
          .whenBad("A fall without fewer clients: look at Commit p99 by phase and at Alarm."),
      lines("Success ratio", RATIO)
          .shows("Committed transactions among those that wanted to commit; 100 % when idle.")
          .query(
              "success",
              "1 - sum(rate("
                  + completed
                  + "=~\"conflict|expired|error\",$here}[$rate])) / clamp_min(sum(rate("
                  + completed
                  + "!=\"aborted\",$here}[$rate])), 1e-9)")
          .from(0.8, YELLOW)
          .from(0.95, GREEN)
          .whenBad("The next panel tells which outcome; conflicts are no fault of the store."),
      lines("Transactions by outcome", OPS)
          .shows("Ended transactions by outcome; aborted ones were rolled back by their owner.")
          .query("{{outcome}}", "sum by (outcome) (rate(varve_txn_completed_total{$here}[$rate]))")
          .whenBad("Errors: read the log. Expired: clients are slower than their timeout."),
      lines("Revision", COUNT)
          .shows("The newest revision, and the newest one in SST files.")
          .query("current {{instance}}", "max by (instance) (varve_revision_current{$here})")
          .query("flushed {{instance}}", "max by (instance) (varve_revision_flushed{$here})")
          .whenBad("A fall means a restore; a jump of a million, a start after a crash."),
      lines("Durability lag", COUNT)
          .shows("Commits that a power failure would lose.")
          .query("lag", "max(varve_revision_durability_lag{$here})")
          .whenBad(
              "With `varve.wal.sync: commit` it stays near the number of writers;"
                  + " if it rises, the disk does not sync: look at Log sync p99."),
      lines("Slow transactions", OPS)
          .shows("Transactions that took over a second; each is in the log.")
          .query("slow", "sum(rate(varve_txn_slow_total{$here}[$rate]))")
          .whenBad("The log says which phase took the time."),
    };
  }

  static Panel[] latency() {
    return new Panel[] {
      lines("Transaction duration", SECONDS)
          .shows("Begin to end of transactions, with the time that clients take in between.")
          .query("p50", quantile("0.5", "varve_txn_duration_seconds_bucket{$here}"))
          .query("p90", quantile("0.9", "varve_txn_duration_seconds_bucket{$here}"))
          .query("p99", quantile("0.99", "varve_txn_duration_seconds_bucket{$here}"))
          .whenBad("Compare with the commit phases: what is left is the clients' own time."),
      lines("HTTP latency", SECONDS)
          .shows(
              "Response time of requests to /v1, scans and bulk loads among them, but no watches.")
          .query("p50", httpQuantile("0.5"))
          .query("p99", httpQuantile("0.99"))
          .query("p99.9", httpQuantile("0.999"))
          .whenBad("HTTP p99 by path tells which calls; see VarveRequestsSlow."),
      lines("HTTP p99 by path", SECONDS)
          .shows("The 99th percentile of the response time, by path.")
          .query(
              "{{uri}}",
              "histogram_quantile(0.99, sum by (uri, le)"
                  + " (rate(http_server_requests_seconds_bucket{"
                  + TIMED
                  + ",$here}[$rate])"
                  + " $varve))")
          .whenBad("Scans and bulk loads take time in proportion to their size."),
      lines("Commit p99 by phase", SECONDS)
          .shows(
              "Where a commit spends its time: admission, validation, queue, memtable, log,"
                  + " publishing.")
          .query(
              "{{phase}}",
              "histogram_quantile(0.99, sum by (phase, le)"
                  + " (rate(varve_txn_commit_duration_seconds_bucket{$here}[$rate])))")
          .from(0.25, YELLOW)
          .from(1, RED)
          .whenBad("wal: the disk. queue: more writers than it serves. admit: a write stall."),
      lines("Log sync p99", SECONDS)
          .shows("Time to write and sync a batch of the commit log; none with the log off.")
          .query("p50", quantile("0.5", "varve_wal_sync_duration_seconds_bucket{$here}"))
          .query("p99", quantile("0.99", "varve_wal_sync_duration_seconds_bucket{$here}"))
          .from(0.5, YELLOW)
          .from(1, RED)
          .whenBad("The disk is slow or shared: see VarveRequestsSlow."),
      lines("Batch size and queue", COUNT)
          .shows("Commits per batch of the commit log, and commits that wait for the log.")
          .query(
              "batch, mean",
              "sum(rate(varve_commit_batch_size_sum{$here}[$rate]))"
                  + " / clamp_min(sum(rate(varve_commit_batch_size_count{$here}[$rate])), 1e-9)")
          .query("queue", "sum(varve_commit_queue_length{$here})")
          .whenBad("A queue that stays far above the batch size: the log is the bottleneck."),
    };
  }

  static Panel[] versions() {
    return new Panel[] {
      lines("Conflicts by kind", OPS)
          .shows("Conflicts found when transactions commit.")
          .query("{{kind}}", "sum by (kind) (rate(varve_txn_conflicts_total{$here}[$rate]))")
          .whenBad("Shorter transactions, or `add` for a hot key; too_old asks for shorter ones."),
      lines("Version GC", OPS)
          .shows("Versions that prune removed, and keys that it examined.")
          .query("versions", "sum(rate(varve_prune_versions_total{$here}[$rate]))")
          .query("keys", "sum(rate(varve_prune_keys_total{$here}[$rate]))")
          .whenBad(
              "Nothing while Keys and versions grows: an old reader blocks prune, or prune fails."),
      lines("Pruned bytes", BYTES_PER_SECOND)
          .shows("Bytes that prune deleted; compaction then frees the disk space.")
          .query("pruned", "sum(rate(varve_prune_bytes_total{$here}[$rate]))")
          .whenBad("If the disk fills in spite of it, compact: `POST /v1/admin/compact`."),
      lines("Keys and versions", COUNT)
          .shows("Estimates of the keys and versions that are stored.")
          .query("versions", "sum(varve_versions_estimate{$here})")
          .query("keys", "sum(varve_keys_estimate{$here})")
          .whenBad("Versions that grow without keys: see Oldest readers, then `varve.prune.*`."),
      lines("History size", BYTES)
          .shows("Superseded versions before compression, and their bound.")
          .query("history", "max(varve_history_bytes{$here})")
          .query("bound", "min(varve_history_max_bytes{$here})")
          .whenBad("Near the bound, the oldest history goes early: see VarveHistoryShortened."),
      lines("History reach", SECONDS)
          .shows("How far back keys under the default rule are readable; 0 until they are pruned.")
          .query(
              "default rule",
              "min(sgn(varve_history_oldest_timestamp_seconds{$here}) * (time() -"
                  + " varve_history_oldest_timestamp_seconds{$here}))")
          .whenBad("Below `varve.prune.keep-age`: see `retention` in `GET /v1/status`."),
      lines("Oldest readers", SECONDS)
          .shows("Age of the oldest transaction and snapshot, and of what retains versions.")
          .query("transaction", "max(varve_txn_oldest_age_seconds{$here})")
          .query("snapshot", "max(varve_oldest_snapshot_age_seconds{$here})")
          .query("held by {{holder}}", "max by (holder) (varve_gc_hold_age_seconds{$here})")
          .whenBad("Release it: `GET /v1/admin/holds`, or end the stream or the transaction."),
      lines("Open snapshots", COUNT)
          .shows("Snapshots of readers and holds, each of which retains versions.")
          .query("snapshots", "sum(varve_snapshots{$here})")
          .whenBad("If it only grows, readers or holds are not ended: see Oldest readers."),
    };
  }

  /** Requests per second that these matchers choose; 0 as long as there was none. */
  private static String requests(String matchers) {
    return "(sum(rate(http_server_requests_seconds_count{"
        + matchers
        + ",$here}[$rate]) $varve) or 0 * sum(varve_build_info{$here}))";
  }

  private static String quantile(String q, String buckets) {
    return "histogram_quantile(" + q + ", sum by (le) (rate(" + buckets + "[$rate])))";
  }

  private static String httpQuantile(String q) {
    return "histogram_quantile("
        + q
        + ", sum by (le) (rate(http_server_requests_seconds_bucket{"
        + TIMED
        + ",$here}[$rate]) $varve))";
  }
}
