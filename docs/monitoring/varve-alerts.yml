# Alert rules of Varve, for Prometheus 2.42 and newer. docs/monitoring/runbooks.md explains each alert and what to do about it.
# Each alert reports a problem that an operator must act on. Possible causes, such as slow syncs, are on the dashboard.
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
# The series for 5xx responses do not exist before the first such response, so the rules about errors fall back to
# 0 * sum(varve_build_info).
# Ratios have a lower bound for the denominator, clamp_min(...), so that one failure among few requests raises no alert.
# sgn(x) is 1 if a quota or an interval is set, and 0 if the quota or the interval is turned off.
#
# The rules of varve-cluster treat the instances of one scrape job in one namespace as the nodes of one cluster. Scrape each
# cluster with a separate job, as the Helm chart does, because in a shared job the nodes of one cluster would hide the loss of
# a node in another cluster. A single server exports none of the series that these rules use.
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
          description: The server's log names the files. The disk may be failing.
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
          summary: A write to the commit log hangs on {{ $labels.instance }}.
          description: The disk has not completed a write for a minute. Commits wait, and then get 503 with an unknown outcome.
          runbook_url: docs/monitoring/runbooks.md#varvewritesstuck

  - name: varve-requests
    rules:
      # Excludes scans, history and bulk loads, because their duration depends on the amount of data.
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
          description: The slowest 1 % of short requests take {{ $value | humanizeDuration }} or more.
          runbook_url: docs/monitoring/runbooks.md#varverequestsslow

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

  - name: varve-capacity
    rules:
      - alert: VarveHistoryShortened
        expr: max by (namespace, instance, rule) (varve_history_shortened) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: History on {{ $labels.instance }} is shorter than configured.
          description: Versions under a {{ $labels.rule }} rule were removed before their keep-age, for lack of space.
          runbook_url: docs/monitoring/runbooks.md#varvehistoryshortened

      - alert: VarveTableNearlyFull
        expr: max by (namespace, instance, table) (varve_table_used / varve_table_limit) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The table {{ $labels.table }} on {{ $labels.instance }} is nearly full.
          description: "{{ $value | humanizePercentage }} of the table is used. From 90 %, new requests of the caller that uses the most may be refused."
          runbook_url: docs/monitoring/runbooks.md#varvetablenearlyfull

      - alert: VarveQueueBacklog
        expr: max by (namespace, instance, queue) (varve_queue_age_seconds) > 900
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The jobs of the queue {{ $labels.queue }} on {{ $labels.instance }} are waiting for workers.
          description: The next job has been ready for {{ $value | humanizeDuration }}.
          runbook_url: docs/monitoring/runbooks.md#varvequeuebacklog

      - alert: VarveQuotaNearlyFull
        expr: >-
          max by (namespace, instance) (sgn(varve_quota_bytes) * varve_db_bytes)
          > 0.95 * max by (namespace, instance) (varve_quota_bytes)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The store on {{ $labels.instance }} has nearly used up its quota.
          description: The store uses {{ $value | humanize1024 }}B, more than 95 % of varve.disk.max-store-bytes. At that limit, writes get 507.
          runbook_url: docs/monitoring/runbooks.md#varvequotanearlyfull

      - alert: VarveDiskLow
        expr: max by (namespace, instance) (varve_disk_free_bytes / varve_disk_capacity_bytes) < 0.2
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} is filling up.
          description: "{{ $value | humanizePercentage }} of the disk is free."
          runbook_url: docs/monitoring/runbooks.md#varvedisklow

      - alert: VarveDiskLow
        expr: max by (namespace, instance) (varve_disk_free_bytes / varve_disk_capacity_bytes) < 0.1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full.
          description: "{{ $value | humanizePercentage }} of the disk is free. When less than varve.disk.reserve is free, writes get 507."
          runbook_url: docs/monitoring/runbooks.md#varvedisklow

      - alert: VarveMemoryHigh
        expr: >-
          max by (namespace, instance) (varve_process_rss_bytes)
          > 1.25 * sum by (namespace, instance) (varve_memory_budget_bytes)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Varve on {{ $labels.instance }} uses more memory than its budget.
          description: The resident memory of the process is {{ $value | humanize1024 }}B, over 25 % more than the server should need with its settings.
          runbook_url: docs/monitoring/runbooks.md#varvememoryhigh

      # A lower threshold would cause false alerts, because a healthy server may use nearly all of its container's limit.
      - alert: VarveMemoryHigh
        expr: >-
          max by (namespace, instance) (varve_process_rss_bytes)
          > 0.95 * max by (namespace, instance) (varve_memory_limit_bytes)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Varve on {{ $labels.instance }} has nearly reached its memory limit.
          description: The resident memory of the process is {{ $value | humanize1024 }}B, more than 95 % of the limit. Above the limit, the process is killed.
          runbook_url: docs/monitoring/runbooks.md#varvememoryhigh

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
          description: The job has failed three times in a row, or has not succeeded for three of its intervals plus 15 minutes.
          runbook_url: docs/monitoring/runbooks.md#varvejobfailing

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
          description: The newest moment that can be restored was {{ $value | humanizeDuration }} ago.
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
          description: The newest moment that can be restored was {{ $value | humanizeDuration }} ago.
          runbook_url: docs/monitoring/runbooks.md#varvebackupstale

  - name: varve-security
    rules:
      # The metric is 0 if the server has no certificate. With the Helm chart, cert-manager renews 30 days before the expiry.
      - alert: VarveCertificateExpiring
        expr: >-
          max by (namespace, instance) (varve_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
          and max by (namespace, instance) (varve_certificate_expiry_timestamp_seconds) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A certificate of {{ $labels.instance }} expires within two weeks.
          description: The remaining validity of the certificate is {{ $value | humanizeDuration }}. After its expiry, clients and other nodes refuse to connect.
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
          description: The remaining validity of the certificate is {{ $value | humanizeDuration }}. After its expiry, clients and other nodes refuse to connect.
          runbook_url: docs/monitoring/runbooks.md#varvecertificateexpiring

      - alert: VarveReloadFailing
        expr: max by (namespace, instance, type) (varve_security_reload_failing) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Varve on {{ $labels.instance }} cannot reload its {{ $labels.type }}.
          description: Changes do not take effect, so a revoked token or key may still be accepted. The server's log has the reason.
          runbook_url: docs/monitoring/runbooks.md#varvereloadfailing

      - alert: VarveClockOffset
        expr: max by (namespace, instance) (abs(varve_clock_offset_seconds)) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The system clock of {{ $labels.instance }} differs from the clock of its store.
          description: The clocks are {{ $value | humanizeDuration }} apart. Find out which clock is right before you restart the server, because the store adopts the system time at each start.
          runbook_url: docs/monitoring/runbooks.md#varveclockoffset

  - name: varve-mirrors
    rules:
      - alert: VarveMirrorStale
        expr: >-
          label_replace(sum by (namespace, instance) (varve_mirrors{state="blocked"}) > 0, "type", "blocked", "", "")
          or label_replace(max by (namespace, instance) (min_over_time(varve_mirror_lag_seconds[9m]) and varve_mirror_lag_seconds offset 9m) > 300, "type", "lag", "", "")
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A mirror on {{ $labels.instance }} has outdated data ({{ $labels.type }}).
          description: The mirror is blocked, or has been more than five minutes behind its source for ten minutes. GET /v1/admin/mirrors gives the reason.
          runbook_url: docs/monitoring/runbooks.md#varvemirrorstale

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

      # A majority is two of three nodes, or three of five. A cluster of one node is excluded. The second
      # condition covers problems that the leader does not notice, such as a broken link between two followers.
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

      # During a change of leader, two nodes may briefly report that they lead.
      - alert: VarveSeveralLeaders
        expr: sum by (namespace, job) (varve_cluster_leading) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} has several leaders.
          description: "{{ $value }} nodes accept writes, so they are in different clusters, and their stores diverge."
          runbook_url: docs/monitoring/runbooks.md#varveseveralleaders

      # The last condition finds a repair during the start, which ends before the first scrape and so causes no increase.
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
          description: The node is replacing its store with a copy from another node, or has done so in the last 15 minutes. Check the node's hardware.
          runbook_url: docs/monitoring/runbooks.md#varvenoderepair

      - alert: VarveNodesDisagree
        expr: max by (namespace, job) (varve_cluster_comparison_undecided) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No majority of the nodes of the cluster {{ $labels.job }} has the same data.
          description: The stores of the nodes differ, or too few nodes took part in the last comparison. No node is repaired.
          runbook_url: docs/monitoring/runbooks.md#varvenodesdisagree
