package io.varve.dashboard;

import static io.varve.dashboard.Panel.lines;

/** Panels about the process: requests, memory, jobs. */
final class ProcessPanels {
  private static final String SECONDS = "s";
  private static final String BYTES = "bytes";
  private static final String COUNT = "short";
  private static final String REQUESTS_PER_SECOND = "reqps";
  private static final String YELLOW = "yellow";
  private static final String RED = "red";

  private ProcessPanels() {}

  static Panel[] process() {
    return new Panel[] {
      lines("HTTP requests by status", REQUESTS_PER_SECOND)
          .shows("Requests to /v1 by status.")
          .query(
              "{{status}}",
              "sum by (status) (rate(http_server_requests_seconds_count{uri=~\"/v1/.*\",$here}"
                  + "[$rate]) $varve)")
          .whenBad("429 and 503 are back pressure, 507 a full disk, 500 a bug: read the log."),
      lines("Rejected requests", REQUESTS_PER_SECOND)
          .shows("Requests that were refused, by reason.")
          .query(
              "{{reason}}", "sum by (reason) (rate(varve_requests_rejected_total{$here}[$rate]))")
          .whenBad("too_many_*: clients send too much at once; write_stall: the disk."),
      lines("Requests in flight", "percentunit")
          .shows("Running and queued calls, as a share of their class's limit.")
          .query(
              "{{class}}", "max by (class) (varve_inflight{$here} / varve_inflight_limit{$here})")
          .query(
              "{{class}} waiting",
              "max by (class) (varve_inflight_waiting{$here} / varve_inflight_limit{$here})")
          .whenBad(
              "Calls that wait for long get 429: raise the limit of the class, or use fewer"
                  + " callers."),
      lines("Bytes in flight", BYTES)
          .shows("Bytes of request and response bodies in flight.")
          .query("in flight", "sum(varve_inflight_bytes{$here})")
          .query("limit", "sum(varve_inflight_max_bytes{$here})")
          .whenBad("Near the limit large requests wait: send them one by one, or give more heap."),
      lines("JVM heap", BYTES)
          .shows("The Java heap; unflushed data and the read cache are in it.")
          .query("used", "sum(jvm_memory_used_bytes{area=\"heap\",$here} $varve)")
          .query("committed", "sum(jvm_memory_committed_bytes{area=\"heap\",$here} $varve)")
          .query("max", "sum(jvm_memory_max_bytes{area=\"heap\",$here} > 0 $varve)")
          .whenBad("Used that stays near max after collections: more heap, or lower bounds."),
      lines("GC pauses", SECONDS)
          .shows("Time in pauses per second, and the longest recent pause.")
          .query(
              "paused per second",
              "sum(rate(jvm_gc_pause_seconds_sum{$here}[$rate]) $varve)"
                  + " or 0 * sum(varve_build_info{$here})")
          .query(
              "longest",
              "max(jvm_gc_pause_seconds_max{$here} $varve) or 0 * sum(varve_build_info{$here})")
          .whenBad("Pauses of over 0.1 s are in every p99.9: more heap, or a smaller read cache."),
      lines("CPU", COUNT)
          .shows("Processors in use, and processors available.")
          .query("used", "sum(process_cpu_usage{$here} * system_cpu_count{$here} $varve)")
          .query("available", "sum(system_cpu_count{$here} $varve)")
          .whenBad("At the limit latency rises for all: more processors or fewer requests."),
      lines("Open files", COUNT)
          .shows("Files and connections that the process has open.")
          .query("open", "sum(process_files_open_files{$here} $varve)")
          .query("limit", "sum(process_files_max_files{$here} $varve)")
          .whenBad("Near the limit the engine fails: raise it for the process."),
      lines("Threads", COUNT)
          .shows("Platform threads of the JVM; requests run on virtual ones.")
          .query("live", "sum(jvm_threads_live_threads{$here} $varve)")
          .whenBad("A number that only rises is a leak: take a `jcmd <pid> Thread.print`."),
    };
  }

  static Panel[] watchers() {
    return new Panel[] {
      lines("Watchers", COUNT)
          .shows("Streams of `/v1/watch`; those that are behind read the log.")
          .query("{{state}}", "sum by (state) (varve_watchers{$here})")
          .whenBad("Many that stay behind: slow clients, or more than 64 MB a second to read."),
      lines("Watch lag", SECONDS)
          .shows("Age of the oldest commit that a watcher has yet to be sent.")
          .query("lag", "max(varve_watch_lag_seconds{$here})")
          .from(60, YELLOW)
          .from(300, RED)
          .whenBad(
              "If it rises, a client reads slower than others write, and should watch fewer keys."),
      lines("Watch events", "ops")
          .shows("Commits sent to watchers, each as often as it was sent, and watches that ended.")
          .query("sent", "sum(rate(varve_watch_events_total{$here}[$rate]))")
          .query(
              "ended: {{reason}}", "sum by (reason) (rate(varve_watch_ended_total{$here}[$rate]))")
          .whenBad("If watches end by errors, their clients have received the `code`."),
    };
  }

  static Panel[] mirrors() {
    return new Panel[] {
      lines("Mirrors", COUNT)
          .shows("Mirrors of ranges of other stores, by state.")
          .query("{{state}}", "sum by (state) (varve_mirrors{$here})")
          .whenBad("A blocked mirror needs an operator: see VarveMirrorStale."),
      lines("Mirror lag", SECONDS)
          .shows("The largest lag of a mirror behind its source.")
          .query("lag", "max(varve_mirror_lag_seconds{$here})")
          .from(60, YELLOW)
          .from(300, RED)
          .whenBad(
              "The source cannot be reached, or writes faster than this store: see"
                  + " VarveMirrorStale."),
      lines("Mirrored changes", "ops")
          .shows("Key changes and commits that mirrors apply from their sources.")
          .query("keys", "sum(rate(varve_mirror_changes_total{$here}[$rate]))")
          .query("commits", "sum(rate(varve_mirror_commits_total{$here}[$rate]))")
          .whenBad("None while the sources are written: see VarveMirrorStale."),
    };
  }

  static Panel[] queues() {
    return new Panel[] {
      lines("Queue depth", COUNT)
          .shows("Ready, running and delayed jobs of each queue.")
          .query("{{queue}}", "sum by (queue) (varve_queue_jobs{$here,state!=\"dead\"})")
          .whenBad("If it keeps rising, the queue needs more workers."),
      lines("Oldest job", SECONDS)
          .shows("How long the next ready job of each queue has waited.")
          .query("{{queue}}", "max by (queue) (varve_queue_age_seconds{$here})")
          .from(900, RED)
          .whenBad("The workers are down or too slow: see VarveQueueBacklog."),
      lines("Claims", COUNT)
          .shows("Jobs that workers have claimed.")
          .query("{{queue}}", "sum by (queue) (varve_queue_jobs{$here,state=\"running\"})")
          .whenBad("None while jobs are ready: see VarveQueueBacklog."),
      lines("Dead letters", COUNT)
          .shows("Jobs that have used up their attempts.")
          .query("{{queue}}", "sum by (queue) (varve_queue_jobs{$here,state=\"dead\"})")
          .whenBad("Read their errors with varve queue dead, and then requeue them."),
    };
  }

  static Panel[] jobs() {
    return new Panel[] {
      lines("Age of the last success", SECONDS)
          .shows("Time since each job last succeeded; since the start if it never did.")
          .query(
              "{{job}}",
              "max by (job) ("
                  + named("time() - varve_job_last_success_timestamp_seconds{$here}")
                  + ")")
          .whenBad(
              "An idle flush, and compaction, need not run; the others follow their interval."),
      lines("Job failures", COUNT)
          .shows("Consecutive failures of each job.")
          .query("{{job}}", "max by (job) (" + named("varve_job_consecutive_failures{$here}") + ")")
          .from(1, YELLOW)
          .from(3, RED)
          .whenBad("The log has the error of each; see VarveJobFailing."),
      lines("Job duration", SECONDS)
          .shows("Mean duration of the runs of each job.")
          .query(
              "{{job}}",
              "sum by (job) ("
                  + named("rate(varve_job_duration_seconds_sum{$here}[$rate])")
                  + ") / clamp_min(sum by (job) ("
                  + named("rate(varve_job_duration_seconds_count{$here}[$rate])")
                  + "), 1e-9)")
          .whenBad("Prune at its budget of 5 s does not keep up: shorten `varve.prune.interval`."),
      lines("Job runs", "opm")
          .shows("Runs per minute by job and result, without the frequent expire and monitor.")
          .query(
              "{{job}} {{result}}",
              "60 * sum by (job, result) ("
                  + named(
                      "rate(varve_job_runs_total{job!~\"expire|monitor\","
                          + "exported_job!~\"expire|monitor\",$here}[$rate])")
                  + ")")
          .whenBad("Skipped runs mean that the job takes longer than its interval."),
      lines("Checkpoints", COUNT)
          .shows("The number of checkpoints, and of failed verifications.")
          .query("checkpoints", "sum(varve_checkpoints{$here})")
          .query("failed to verify", "sum(varve_checkpoint_verify_failures_total{$here})")
          .whenBad(
              "Any failure: create a new checkpoint and check the disk; see VarveVerifyFailed."),
      lines("Corrupt files", COUNT)
          .shows(
              "Files that failed the scrub, and stores that are read-only because of corruption.")
          .query("failed the scrub", "sum(varve_scrub_failed_files{$here})")
          .query("read-only stores", "sum(varve_store_damaged{$here})")
          .whenBad("Above 0: see VarveStoreDamaged."),
      lines("Age of the last scrub", SECONDS)
          .shows("Time since the scrub last finished a pass; no data if it never has.")
          .query("age", "max(time() - (varve_scrub_last_pass_timestamp_seconds{$here} > 0))")
          .whenBad("Far above `varve.scrub.interval`: raise `varve.scrub.rate`."),
      lines("Age of the last checkpoint", SECONDS)
          .shows("Time since the last checkpoint; no data if there is none.")
          .query(
              "age", "max(time() - (varve_checkpoint_last_success_timestamp_seconds{$here} > 0))")
          .whenBad("Above twice `varve.checkpoint.interval` they fail: see VarveJobFailing."),
    };
  }

  /**
   * The same series, with the name of our job in the label "job". Prometheus has a label of that
   * name itself, and renames ours to "exported_job" unless its settings say honor_labels.
   */
  private static String named(String series) {
    return "label_replace(" + series + ", \"job\", \"$1\", \"exported_job\", \"(.+)\")";
  }
}
