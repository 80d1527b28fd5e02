# Alert rules of Varve, for Prometheus 2.42 and newer. docs/monitoring/runbooks.md explains each alert and what to do about it.
#
# runbook_url is relative to this repository. If your tools need absolute URLs, replace the base, which is the same in
# every rule:
#   sed 's|docs/monitoring/runbooks.md#|https://git.example.com/varve/blob/main/docs/monitoring/runbooks.md#|' varve-alerts.yml
#
# VarveDown finds the service by the name of its scrape job, which must contain "varve". Rules about metrics that every
# Java service exports use varve_build_info to select Varve.
#
# Prometheus renames Varve's own label "job" to "exported_job" unless the scrape configuration has honor_labels: true.
# The rules about jobs work either way.
#
# There are no series of 5xx before the first one, so the rules about them use 0 * sum(varve_build_info) instead.
# Ratios have a lower bound for the denominator, clamp_min(...), so that one failure among few requests raises no alert.
# sgn(x) is 1 if a quota or an interval is set, and 0 if it is 0, which means none.
#
# The rules of varve-cluster treat the instances of one scrape job in one namespace as the nodes of one cluster. So scrape
# each cluster by a separate job, as the Helm chart does: in a shared job, one cluster would hide the loss of another's node.
# A standalone store has none of their series.
groups:
  - name: varve-availability
    rules:
      - alert: VarveDown
        expr: up{job=~".*varve.*"} == 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Varve does not respond on {{ $labels.instance }}.
          description: Prometheus has not been able to scrape {{ $labels.instance }} for three minutes.
          runbook_url: docs/monitoring/runbooks.md#varvedown

      - alert: VarveEngineNotOpen
        expr: max by (namespace, instance) (varve_engine_state{state=~"open|following"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The store on {{ $labels.instance }} is not open.
          description: The store is read-only, reopening, being restored or closed. Writes get 503.
          runbook_url: docs/monitoring/runbooks.md#varveenginenotopen

      - alert: VarveBackgroundError
        expr: max by (namespace, instance) (max_over_time(varve_rocksdb_background_errors[10m])) > 0
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: RocksDB reports a background error on {{ $labels.instance }}.
          description: A flush or a compaction failed. The engine accepts no writes until the store has been reopened.
          runbook_url: docs/monitoring/runbooks.md#varvebackgrounderror

      - alert: VarveBackgroundError
        expr: sum by (namespace, instance) (increase(varve_engine_reopenings_total[15m])) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The store on {{ $labels.instance }} was reopened.
          description: The engine or the disk failed within the last fifteen minutes, so the store was closed and opened again.
          runbook_url: docs/monitoring/runbooks.md#varvebackgrounderror

      - alert: VarveStoreDamaged
        expr: max by (namespace, instance) (varve_store_damaged) == 1
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: A file of the store on {{ $labels.instance }} is corrupt.
          description: The store stays read-only until it is restored. GET /v1/status names the file.
          runbook_url: docs/monitoring/runbooks.md#varvestoredamaged

      - alert: VarveStoreDamaged
        expr: max by (namespace, instance) (varve_scrub_failed_files) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The scrub has found corrupt or unreadable files on {{ $labels.instance }}.
          description: The log of the service names them. The disk may be failing.
          runbook_url: docs/monitoring/runbooks.md#varvestoredamaged

      - alert: VarveWritesRefused
        expr: max by (namespace, instance, type) (varve_alarm{type=~"disk|quota"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Writes on {{ $labels.instance }} are refused because space has run out.
          description: The alarm "{{ $labels.type }}" is raised. Writes get 507; reads continue.
          runbook_url: docs/monitoring/runbooks.md#varvewritesrefused

      - alert: VarveWritesStuck
        expr: max by (namespace, instance) (varve_writes_stuck) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A write to the log hangs on {{ $labels.instance }}.
          description: The disk has not completed a write for a minute. Commits wait, and then get 503 with an unknown outcome.
          runbook_url: docs/monitoring/runbooks.md#varvewritesstuck

      - alert: VarveRestarted
        expr: >-
          changes(process_start_time_seconds[15m]) > 0
          and on (namespace, instance) varve_build_info
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: Varve on {{ $labels.instance }} was restarted.
          description: The process was restarted within the last fifteen minutes. This ended its open transactions.
          runbook_url: docs/monitoring/runbooks.md#varverestarted

  - name: varve-latency
    rules:
      - alert: VarveWalSyncSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, instance, le)
          (rate(varve_wal_sync_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Syncs of the log are slow on {{ $labels.instance }}.
          description: One sync in a hundred takes {{ $value | humanizeDuration }} or more. A healthy disk needs milliseconds.
          runbook_url: docs/monitoring/runbooks.md#varvewalsyncslow

      - alert: VarveWalSyncSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, instance, le)
          (rate(varve_wal_sync_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Syncs of the log are very slow on {{ $labels.instance }}.
          description: One sync in a hundred takes {{ $value | humanizeDuration }} or more. Writes wait just as long.
          runbook_url: docs/monitoring/runbooks.md#varvewalsyncslow

      - alert: VarveCommitSlow
        expr: >-
          max by (namespace, instance) (histogram_quantile(0.99, sum by (namespace, instance, phase, le)
          (rate(varve_txn_commit_duration_seconds_bucket{phase=~"apply|wal|publish"}[5m])))) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Commits are slow on {{ $labels.instance }}.
          description: One commit in a hundred spends {{ $value | humanizeDuration }} or more in a single phase of writing.
          runbook_url: docs/monitoring/runbooks.md#varvecommitslow

      # Fires only after more time than the window covers: the first commits of a new process are slow, and may be the
      # only ones in the window.
      - alert: VarveCommitSlow
        expr: >-
          max by (namespace, instance) (histogram_quantile(0.99, sum by (namespace, instance, phase, le)
          (rate(varve_txn_commit_duration_seconds_bucket{phase=~"apply|wal|publish"}[2m])))) > 1
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Commits are very slow on {{ $labels.instance }}.
          description: One commit in a hundred spends {{ $value | humanizeDuration }} or more in a single phase of writing.
          runbook_url: docs/monitoring/runbooks.md#varvecommitslow

      - alert: VarveLockWait
        expr: >-
          max by (namespace, instance) (histogram_quantile(0.99, sum by (namespace, instance, phase, le)
          (rate(varve_txn_commit_duration_seconds_bucket{phase=~"admit|validate|queue"}[2m])))) > 1
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Commits are queued for long on {{ $labels.instance }}.
          description: One commit in a hundred waits {{ $value | humanizeDuration }} or more before it is written.
          runbook_url: docs/monitoring/runbooks.md#varvelockwait

      # Without scans, history and bulk loads, whose duration depends on how much they are asked for.
      - alert: VarveRequestsSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, instance, le) (rate(http_server_requests_seconds_bucket{
          uri=~"/v1/(kv|kv-b64|txn|batch|transactions)(/.*)?",uri!~".*/entries"}[5m])
          and on (namespace, instance) varve_build_info)) > 0.15
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Requests are slow on {{ $labels.instance }}.
          description: One short request in a hundred takes {{ $value | humanizeDuration }} or more.
          runbook_url: docs/monitoring/runbooks.md#varverequestsslow

  - name: varve-errors
    rules:
      - alert: VarveErrorRatio
        expr: >-
          (sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*",status=~"5.."}[5m])
          and on (namespace, instance) varve_build_info)
          or 0 * sum by (namespace, instance) (varve_build_info))
          / clamp_min(sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*"}[5m])), 1)
          > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Requests fail on {{ $labels.instance }}.
          description: "{{ $value | humanizePercentage }} of the requests fail with 5xx."
          runbook_url: docs/monitoring/runbooks.md#varveerrorratio

      - alert: VarveErrorRatio
        expr: >-
          (sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*",status=~"5.."}[5m])
          and on (namespace, instance) varve_build_info)
          or 0 * sum by (namespace, instance) (varve_build_info))
          / clamp_min(sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*"}[5m])), 1)
          > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Many requests fail on {{ $labels.instance }}.
          description: "{{ $value | humanizePercentage }} of the requests fail with 5xx."
          runbook_url: docs/monitoring/runbooks.md#varveerrorratio

      # For an objective of 99.9 %: 14.4 times its error rate uses up the budget of a month in two days, 6 times in five.
      # The short window lets the alert end soon after the errors do.
      - alert: VarveMultiBurnSlo
        expr: >-
          (sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*",status=~"5.."}[1h])
          and on (namespace, instance) varve_build_info)
          or 0 * sum by (namespace, instance) (varve_build_info))
          / clamp_min(sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*"}[1h])), 0.1)
          > 14.4 * 0.001
          and
          (sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*",status=~"5.."}[5m]))
          or 0 * sum by (namespace, instance) (varve_build_info))
          / clamp_min(sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*"}[5m])), 0.1)
          > 14.4 * 0.001
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The error budget of {{ $labels.instance }} is running out fast.
          description: "{{ $value | humanizePercentage }} of the requests failed in the last hour; the objective is at most 0.1 %."
          runbook_url: docs/monitoring/runbooks.md#varvemultiburnslo

      - alert: VarveMultiBurnSlo
        expr: >-
          (sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*",status=~"5.."}[6h])
          and on (namespace, instance) varve_build_info)
          or 0 * sum by (namespace, instance) (varve_build_info))
          / clamp_min(sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*"}[6h])), 0.1)
          > 6 * 0.001
          and
          (sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*",status=~"5.."}[30m]))
          or 0 * sum by (namespace, instance) (varve_build_info))
          / clamp_min(sum by (namespace, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*"}[30m])), 0.1)
          > 6 * 0.001
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The error budget of {{ $labels.instance }} is running out.
          description: "{{ $value | humanizePercentage }} of the requests failed in the last six hours; the objective is at most 0.1 %."
          runbook_url: docs/monitoring/runbooks.md#varvemultiburnslo

      # The lower bound of five transactions a second means at least one conflict a second.
      - alert: VarveConflictsHigh
        expr: >-
          sum by (namespace, instance) (rate(varve_txn_completed_total{outcome="conflict"}[5m]))
          / clamp_min(sum by (namespace, instance) (rate(varve_txn_completed_total{outcome!="aborted"}[5m])), 5)
          > 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Many transactions conflict on {{ $labels.instance }}.
          description: "{{ $value | humanizePercentage }} of the transactions conflict with another one when they commit."
          runbook_url: docs/monitoring/runbooks.md#varveconflictshigh

  - name: varve-engine
    rules:
      # The state is 2 with a full disk or quota as well, which VarveWritesRefused reports.
      - alert: VarveWriteStall
        expr: >-
          max by (namespace, instance) (varve_write_stall_state) >= 1
          and max by (namespace, instance) (varve_alarm{type="stall"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Writes are delayed on {{ $labels.instance }}.
          description: Flush or compaction is behind, so each write is delayed.
          runbook_url: docs/monitoring/runbooks.md#varvewritestall

      - alert: VarveWriteStall
        expr: >-
          max by (namespace, instance) (varve_write_stall_state) >= 2
          and max by (namespace, instance) (varve_alarm{type="stall"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Writes are refused on {{ $labels.instance }}.
          description: Flush or compaction is so far behind that writes get 503 WRITE_STALL.
          runbook_url: docs/monitoring/runbooks.md#varvewritestall

      # Three quarters of the defaults at which writes are delayed (varve.stall.level0-slow, compaction-slow).
      - alert: VarveCompactionBehind
        expr: >-
          max by (namespace, instance) (varve_rocksdb_l0_files) > 48
          or max by (namespace, instance) (varve_rocksdb_pending_compaction_bytes) > 12884901888
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Compaction falls behind on {{ $labels.instance }}.
          description: There are more than 48 files at level 0, or more than 12 GiB to compact. Writes will soon be delayed.
          runbook_url: docs/monitoring/runbooks.md#varvecompactionbehind

      # Files that a compaction has replaced stay until all reads that began before it have returned.
      - alert: VarveReclaimable
        expr: >-
          sum by (namespace, instance) (varve_rocksdb_sst_bytes{kind="total"})
          - sum by (namespace, instance) (varve_rocksdb_sst_bytes{kind="live"})
          > clamp_min(0.5 * sum by (namespace, instance) (varve_rocksdb_sst_bytes{kind="total"}), 104857600)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: More than half of the SST files on {{ $labels.instance }} are obsolete.
          description: "{{ $value | humanize1024 }}B of files are retained only for a read or a compaction that has not ended."
          runbook_url: docs/monitoring/runbooks.md#varvereclaimable

  - name: varve-versions
    rules:
      - alert: VarvePruneStuck
        expr: >-
          max by (namespace, instance)
          (sgn(varve_job_interval_seconds{job="prune"} or varve_job_interval_seconds{exported_job="prune"})
          * (time() - varve_job_last_success_timestamp_seconds))
          > clamp_min(3 * max by (namespace, instance)
          (varve_job_interval_seconds{job="prune"} or varve_job_interval_seconds{exported_job="prune"}), 3600)
          and max by (namespace, instance) (delta(varve_versions_estimate[1h])) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Prune does not succeed on {{ $labels.instance }}.
          description: The last success was {{ $value | humanizeDuration }} ago, and the number of versions grows.
          runbook_url: docs/monitoring/runbooks.md#varveprunestuck

      - alert: VarveOldTxn
        expr: max by (namespace, instance) (varve_txn_oldest_age_seconds) > 600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A transaction on {{ $labels.instance }} has been open for a long time.
          description: The oldest one has been open for {{ $value | humanizeDuration }}, and keeps old versions from being pruned.
          runbook_url: docs/monitoring/runbooks.md#varveoldtxn

      - alert: VarveOldSnapshot
        expr: max by (namespace, instance) (varve_oldest_snapshot_age_seconds) > 1800
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A snapshot on {{ $labels.instance }} has been open for a long time.
          description: The oldest one has been open for {{ $value | humanizeDuration }}, and keeps old versions from being pruned.
          runbook_url: docs/monitoring/runbooks.md#varveoldsnapshot

      - alert: VarveOldHold
        expr: max by (namespace, instance) (varve_gc_hold_age_seconds{holder="hold"}) > 86400
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A revision on {{ $labels.instance }} has been held for more than a day.
          description: The oldest hold is {{ $value | humanizeDuration }} old, and keeps old versions from being pruned.
          runbook_url: docs/monitoring/runbooks.md#varveoldhold

      - alert: VarveHistoryShortened
        expr: max by (namespace, instance, rule) (varve_history_shortened) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: History on {{ $labels.instance }} is shorter than configured.
          description: Versions under a {{ $labels.rule }} rule were removed before their keep-age, for lack of space.
          runbook_url: docs/monitoring/runbooks.md#varvehistoryshortened

  - name: varve-capacity
    rules:
      - alert: VarveTableNearlyFull
        expr: max by (namespace, instance, table) (varve_table_used / varve_table_limit) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The table {{ $labels.table }} on {{ $labels.instance }} is nearly full.
          description: "{{ $value | humanizePercentage }} of it is used. From 90 %, new work of its largest caller may be refused."
          runbook_url: docs/monitoring/runbooks.md#varvetablenearlyfull

      - alert: VarveQuotaNearlyFull
        expr: >-
          max by (namespace, instance) (sgn(varve_quota_bytes) * varve_db_bytes)
          > 0.95 * max by (namespace, instance) (varve_quota_bytes)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The store on {{ $labels.instance }} has nearly used up its quota.
          description: It uses {{ $value | humanize1024 }}B, more than 95 % of varve.disk.max-store-bytes. At that limit writes get 507.
          runbook_url: docs/monitoring/runbooks.md#varvequotanearlyfull

      - alert: VarveDiskLow
        expr: max by (namespace, instance) (varve_disk_free_bytes / varve_disk_capacity_bytes) < 0.2
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} is filling up.
          description: "{{ $value | humanizePercentage }} of it is free."
          runbook_url: docs/monitoring/runbooks.md#varvedisklow

      - alert: VarveDiskLow
        expr: max by (namespace, instance) (varve_disk_free_bytes / varve_disk_capacity_bytes) < 0.1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full.
          description: "{{ $value | humanizePercentage }} of it is free. Below varve.disk.reserve writes get 507."
          runbook_url: docs/monitoring/runbooks.md#varvedisklow

      # Only if half of the space is already used: the first load of a new store does not predict the next hours.
      - alert: VarveGrowthForecast
        expr: >-
          max by (namespace, instance) (sgn(varve_quota_bytes) * predict_linear(varve_db_bytes[4h], 4 * 3600))
          > max by (namespace, instance) (varve_quota_bytes)
          and max by (namespace, instance) (varve_db_bytes) > 0.5 * max by (namespace, instance) (varve_quota_bytes)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The store on {{ $labels.instance }} will soon use up its quota.
          description: At the current rate it will use {{ $value | humanize1024 }}B in four hours, more than varve.disk.max-store-bytes.
          runbook_url: docs/monitoring/runbooks.md#varvegrowthforecast

      - alert: VarveGrowthForecast
        expr: >-
          max by (namespace, instance) (predict_linear(varve_disk_free_bytes[4h], 4 * 3600) - varve_disk_reserve_bytes) < 0
          and max by (namespace, instance) (varve_disk_free_bytes / varve_disk_capacity_bytes) < 0.5
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} will soon be full.
          description: At the current rate, free space falls below varve.disk.reserve within four hours. Then writes get 507.
          runbook_url: docs/monitoring/runbooks.md#varvegrowthforecast

      - alert: VarveMemoryHigh
        expr: >-
          max by (namespace, instance) (varve_process_rss_bytes)
          > 1.25 * sum by (namespace, instance) (varve_memory_budget_bytes)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Varve on {{ $labels.instance }} uses more memory than its budget.
          description: Its resident memory is {{ $value | humanize1024 }}B, a quarter more than its settings should need.
          runbook_url: docs/monitoring/runbooks.md#varvememoryhigh

      # The budget may be nearly the whole limit of a container, and may be used up, so a lower threshold would mislead.
      - alert: VarveMemoryHigh
        expr: >-
          max by (namespace, instance) (varve_process_rss_bytes)
          > 0.95 * max by (namespace, instance) (varve_memory_limit_bytes)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Varve on {{ $labels.instance }} has nearly reached its memory limit.
          description: Its resident memory is {{ $value | humanize1024 }}B, more than 95 % of the limit. Above the limit the process is killed.
          runbook_url: docs/monitoring/runbooks.md#varvememoryhigh

      # An average, since a single scrape below the threshold would start the quarter of an hour again.
      - alert: VarveCpuHigh
        expr: avg_over_time(process_cpu_usage[5m]) > 0.8 and on (namespace, instance) varve_build_info
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Varve on {{ $labels.instance }} is short of CPU.
          description: It uses {{ $value | humanizePercentage }} of its processors.
          runbook_url: docs/monitoring/runbooks.md#varvecpuhigh

  - name: varve-jobs
    rules:
      # The time of the last success counts only for jobs that have work in each interval: an idle store has nothing to
      # flush, and compaction has no timer.
      - alert: VarveJobFailing
        expr: >-
          max by (namespace, instance, job)
          (label_replace(varve_job_consecutive_failures, "job", "$1", "exported_job", "(.+)")) >= 3
          or
          max by (namespace, instance, job) (label_replace(
          sgn(varve_job_interval_seconds{job!~"flush|compact",exported_job!~"flush|compact"})
          * (time() - varve_job_last_success_timestamp_seconds{job!~"flush|compact",exported_job!~"flush|compact"}),
          "job", "$1", "exported_job", "(.+)"))
          > 900 + 3 * max by (namespace, instance, job)
          (label_replace(varve_job_interval_seconds, "job", "$1", "exported_job", "(.+)"))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The job {{ $labels.job }} fails on {{ $labels.instance }}.
          description: It has failed three times in a row, or has not succeeded for three intervals and a quarter of an hour.
          runbook_url: docs/monitoring/runbooks.md#varvejobfailing

      # The time is 0 for a store that never had a checkpoint. If checkpoints are scheduled, VarveJobFailing reports that.
      - alert: VarveCheckpointStale
        expr: >-
          max by (namespace, instance) (sgn(varve_checkpoint_last_success_timestamp_seconds)
          * (time() - varve_checkpoint_last_success_timestamp_seconds))
          * max by (namespace, instance)
          (sgn(varve_job_interval_seconds{job="checkpoint"} or varve_job_interval_seconds{exported_job="checkpoint"}))
          > 2 * max by (namespace, instance)
          (varve_job_interval_seconds{job="checkpoint"} or varve_job_interval_seconds{exported_job="checkpoint"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The last checkpoint on {{ $labels.instance }} is old.
          description: It was created {{ $value | humanizeDuration }} ago, more than twice varve.checkpoint.interval.
          runbook_url: docs/monitoring/runbooks.md#varvecheckpointstale

      - alert: VarveVerifyFailed
        expr: sum by (namespace, instance) (increase(varve_checkpoint_verify_failures_total[1h])) > 0
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: A checkpoint on {{ $labels.instance }} is corrupt.
          description: Verification found files that are missing or have changed since they were written.
          runbook_url: docs/monitoring/runbooks.md#varveverifyfailed

  # A server without varve.backup.url has none of these series. A follower learns of an upload up to one interval later.
  - name: varve-backup
    rules:
      - alert: VarveBackupStale
        expr: >-
          max by (namespace, instance) (varve_backup_age_seconds)
          > 300 + 2 * max by (namespace, instance) (varve_backup_interval_seconds{kind="log"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The backup of {{ $labels.instance }} is behind.
          description: The newest moment that it can restore was {{ $value | humanizeDuration }} ago.
          runbook_url: docs/monitoring/runbooks.md#varvebackupstale

      - alert: VarveBackupStale
        expr: >-
          max by (namespace, instance) (varve_backup_age_seconds)
          > 3600 + 2 * max by (namespace, instance) (varve_backup_interval_seconds{kind="log"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The backup of {{ $labels.instance }} is more than an hour behind.
          description: The newest moment that it can restore was {{ $value | humanizeDuration }} ago.
          runbook_url: docs/monitoring/runbooks.md#varvebackupstale

      - alert: VarveBackupCheckpointStale
        expr: >-
          max by (namespace, instance) (varve_backup_checkpoint_age_seconds)
          > 2 * max by (namespace, instance) (varve_backup_interval_seconds{kind="checkpoint"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The last checkpoint in the backup of {{ $labels.instance }} is old.
          description: It was created {{ $value | humanizeDuration }} ago, more than twice varve.backup.interval.
          runbook_url: docs/monitoring/runbooks.md#varvebackupcheckpointstale

      - alert: VarveBackupStopped
        expr: max by (namespace, instance) (varve_backup_stopped) == 1
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: The backup of {{ $labels.instance }} has stopped.
          description: It has other content than this store, and does not resume without an operator.
          runbook_url: docs/monitoring/runbooks.md#varvebackupstopped

  - name: varve-security
    rules:
      # The time is 0 without a certificate. The Helm chart has cert-manager renew 30 days before the end.
      - alert: VarveCertificateExpiring
        expr: >-
          max by (namespace, instance) (varve_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
          and max by (namespace, instance) (varve_certificate_expiry_timestamp_seconds) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A certificate of {{ $labels.instance }} expires within two weeks.
          description: It has {{ $value | humanizeDuration }} left. After that, clients and other nodes refuse to connect.
          runbook_url: docs/monitoring/runbooks.md#varvecertificateexpiring

      - alert: VarveCertificateExpiring
        expr: >-
          max by (namespace, instance) (varve_certificate_expiry_timestamp_seconds) - time() < 3 * 86400
          and max by (namespace, instance) (varve_certificate_expiry_timestamp_seconds) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A certificate of {{ $labels.instance }} expires within three days, or has expired.
          description: It has {{ $value | humanizeDuration }} left. After that, clients and other nodes refuse to connect.
          runbook_url: docs/monitoring/runbooks.md#varvecertificateexpiring

      - alert: VarveReloadFailing
        expr: max by (namespace, instance, type) (varve_security_reload_failing) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Varve on {{ $labels.instance }} cannot reload its {{ $labels.type }}.
          description: Changes do not take effect, so a revoked token or key may still be accepted. The log has the reason.
          runbook_url: docs/monitoring/runbooks.md#varvereloadfailing

      - alert: VarveClockOffset
        expr: max by (namespace, instance) (abs(varve_clock_offset_seconds)) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The system clock of {{ $labels.instance }} differs from the clock of its store.
          description: They are {{ $value | humanizeDuration }} apart. Find out which one is right before the next restart, which takes the system clock.
          runbook_url: docs/monitoring/runbooks.md#varveclockoffset

  - name: varve-watchers
    rules:
      - alert: VarveWatchLag
        expr: max by (namespace, instance) (varve_watch_lag_seconds) > 300
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A watcher on {{ $labels.instance }} is far behind.
          description: It is {{ $value | humanizeDuration }} behind. If the log is trimmed before it catches up, its client must start again with a snapshot.
          runbook_url: docs/monitoring/runbooks.md#varvewatchlag

      - alert: VarveWatchFailed
        expr: sum by (namespace, instance) (increase(varve_watch_ended_total{reason="error"}[10m])) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: Watches on {{ $labels.instance }} end with errors.
          description: Within ten minutes {{ $value | humanize }} streams of /v1/watch have failed.
          runbook_url: docs/monitoring/runbooks.md#varvewatchfailed

  - name: varve-mirrors
    rules:
      - alert: VarveMirrorBlocked
        expr: sum by (namespace, instance) (varve_mirrors{state="blocked"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A mirror on {{ $labels.instance }} is blocked.
          description: The mirror is not updated until an operator fixes the problem. GET /v1/admin/mirrors names it.
          runbook_url: docs/monitoring/runbooks.md#varvemirrorblocked

      - alert: VarveMirrorLag
        expr: max by (namespace, instance) (varve_mirror_lag_seconds) > 300
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A mirror on {{ $labels.instance }} is far behind.
          description: The mirror is {{ $value | humanizeDuration }} behind its source.
          runbook_url: docs/monitoring/runbooks.md#varvemirrorlag

  - name: varve-cluster
    rules:
      - alert: VarveNoLeader
        expr: max by (namespace, job) (varve_cluster_leading) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} has no leader.
          description: Writes and reads of the latest state get 503 on every node. Reads at a revision continue.
          runbook_url: docs/monitoring/runbooks.md#varvenoleader

      # A majority is two of three nodes, or three of five. A cluster of one never has a margin. The second
      # condition covers what the leader does not notice, such as a broken link between two followers.
      - alert: VarveNoMargin
        expr: >-
          (max by (namespace, job) (varve_cluster_reachable)
          < 2 + floor(0.5 * max by (namespace, job) (varve_cluster_members))
          or max by (namespace, job) (varve_cluster_failover_problems) > 0)
          and max by (namespace, job) (varve_cluster_members) > 1
          and max by (namespace, job) (varve_cluster_leading) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The cluster {{ $labels.job }} cannot lose another node.
          description: If one more node fails, writes may stop. GET /v1/cluster lists the reasons in failoverProblems.
          runbook_url: docs/monitoring/runbooks.md#varvenomargin

      # While the lead changes, two nodes may report it for a moment.
      - alert: VarveSeveralLeaders
        expr: sum by (namespace, job) (varve_cluster_leading) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} has several leaders.
          description: "{{ $value }} nodes accept writes, so they are in different clusters, and their stores diverge."
          runbook_url: docs/monitoring/runbooks.md#varveseveralleaders

      # The default of varve.cluster.max-lag. Without a leader all nodes fall behind, which VarveNoLeader reports.
      - alert: VarveNodeBehind
        expr: >-
          max by (namespace, job, instance) (varve_cluster_lag_seconds) > 10
          and on (namespace, job) max by (namespace, job) (varve_cluster_leading) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The node {{ $labels.instance }} is behind its cluster.
          description: Its newest state is {{ $value | humanizeDuration }} old. It is not ready, and could not take over the lead at once.
          runbook_url: docs/monitoring/runbooks.md#varvenodebehind

      # A stall may be over between two scrapes, so the counter is read too.
      - alert: VarveNodeStalled
        expr: >-
          max by (namespace, job, instance) (varve_cluster_stalled) == 1
          or sum by (namespace, job, instance) (increase(varve_cluster_stalls_total[5m])) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The node {{ $labels.instance }} could not commit as the leader.
          description: Its disk hangs, or its network drops large packets. Writes waited until another node took over.
          runbook_url: docs/monitoring/runbooks.md#varvenodestalled

      # A repair at the start of a process has ended before the first scrape, so its counter never rises.
      - alert: VarveNodeRepair
        expr: >-
          max by (namespace, job, instance) (varve_cluster_repairing) == 1
          or max by (namespace, job, instance) (increase(varve_cluster_repairs_total[15m])) > 0
          or max by (namespace, job, instance) (varve_cluster_repairs_total) > 0
          and max by (namespace, job, instance) (time() - process_start_time_seconds) < 900
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The store on {{ $labels.instance }} differed from its cluster or was corrupt.
          description: The node needs a copy from another node, or has taken one within fifteen minutes. Check its hardware.
          runbook_url: docs/monitoring/runbooks.md#varvenoderepair

      - alert: VarveNodesDisagree
        expr: max by (namespace, job) (varve_cluster_comparison_undecided) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The nodes of the cluster {{ $labels.job }} have no majority for one state.
          description: Their stores differ, or too few nodes took part in the last comparison. No node is repaired.
          runbook_url: docs/monitoring/runbooks.md#varvenodesdisagree

      # In a rolling restart each node may hand over the lead once. A node that is in no cluster has the term 0.
      - alert: VarveLeaderChanges
        expr: >-
          max by (namespace, job) (varve_cluster_term)
          - min_over_time(max by (namespace, job) (varve_cluster_term > 0)[15m:15s]) > 3
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The leader of the cluster {{ $labels.job }} changes often.
          description: There were {{ $value }} elections within fifteen minutes. Writes wait during each of them.
          runbook_url: docs/monitoring/runbooks.md#varveleaderchanges
