# Cases for: promtool test rules varve-alerts-test.yml
# Each alert, and each of its severities, fires in one case and keeps quiet in another that is close to it.
rule_files:
  - varve-alerts.yml

evaluation_interval: 1m

tests:

  - name: VarveDown fires once the service has been away for three minutes
    interval: 1m
    input_series:
      - series: 'up{job="varve",instance="a"}'
        values: '1x5 0x20'
      - series: 'up{job="varve",instance="b"}'
        values: '1x30'
      - series: 'up{job="other",instance="c"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveDown",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveDown",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="VarveDown",severity="critical"}'
            value: 1

  - name: VarveEngineNotOpen fires for a store that is only readable
    interval: 1m
    input_series:
      - series: 'varve_engine_state{state="open",instance="a"}'
        values: '1x5 0x20'
      - series: 'varve_engine_state{state="read_only",instance="a"}'
        values: '0x5 1x20'
      - series: 'varve_engine_state{state="open",instance="b"}'
        values: '1x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveEngineNotOpen",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveEngineNotOpen",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveEngineNotOpen",severity="critical"}'
            value: 1

  - name: VarveEngineNotOpen keeps quiet while a store is opened again within a minute
    interval: 1m
    input_series:
      - series: 'varve_engine_state{state="open",instance="a"}'
        values: '1x5 0 1x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveEngineNotOpen",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveEngineNotOpen",alertstate="firing"})
        eval_time: 7m
        exp_samples: []

  - name: VarveEngineNotOpen keeps quiet for a node that follows its leader
    interval: 1m
    input_series:
      - series: 'varve_engine_state{state="open",instance="a"}'
        values: '1x5 0x20'
      - series: 'varve_engine_state{state="following",instance="a"}'
        values: '0x5 1x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveEngineNotOpen",alertstate="firing"})
        eval_time: 10m
        exp_samples: []

  - name: VarveWritesRefused tells which alarm it is
    interval: 1m
    input_series:
      - series: 'varve_alarm{type="disk",instance="a"}'
        values: '0x5 1x20'
      - series: 'varve_alarm{type="quota",instance="a"}'
        values: '0x30'
      - series: 'varve_alarm{type="stall",instance="a"}'
        values: '1x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveWritesRefused",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveWritesRefused",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveWritesRefused",severity="critical"}'
            value: 1

  - name: VarveWritesStuck fires after a minute
    interval: 1m
    input_series:
      - series: 'varve_writes_stuck{instance="a"}'
        values: '0x2 1 0x5 1x10'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveWritesStuck",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveWritesStuck",alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="VarveWritesStuck",severity="critical"}'
            value: 1

  - name: VarveRequestsSlow fires for calls of single keys
    interval: 1m
    input_series:
      - series: 'varve_build_info{instance="a",version="1.0.0"}'
        values: '1x600'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="PUT",uri="/v1/kv/**",status="200",le="0.05"}'
        values: '0+50x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="PUT",uri="/v1/kv/**",status="200",le="0.15"}'
        values: '0+90x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="PUT",uri="/v1/kv/**",status="200",le="0.5"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="PUT",uri="/v1/kv/**",status="200",le="+Inf"}'
        values: '0+100x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveRequestsSlow",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveRequestsSlow",alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="VarveRequestsSlow",severity="critical"}'
            value: 1

  - name: VarveRequestsSlow keeps quiet for scans, bulk loads, administration and other services
    interval: 1m
    input_series:
      - series: 'varve_build_info{instance="a",version="1.0.0"}'
        values: '1x600'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/entries",status="200",le="0.05"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/entries",status="200",le="0.15"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/entries",status="200",le="0.5"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/entries",status="200",le="+Inf"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/transactions/{id}/entries",status="200",le="0.05"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/transactions/{id}/entries",status="200",le="0.15"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/transactions/{id}/entries",status="200",le="0.5"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/transactions/{id}/entries",status="200",le="+Inf"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/bulk",status="200",le="0.05"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/bulk",status="200",le="0.15"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/bulk",status="200",le="0.5"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/bulk",status="200",le="+Inf"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/admin/checkpoints",status="200",le="0.05"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/admin/checkpoints",status="200",le="0.15"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/admin/checkpoints",status="200",le="0.5"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/admin/checkpoints",status="200",le="+Inf"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/txn",status="200",le="0.05"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/txn",status="200",le="0.15"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/txn",status="200",le="0.5"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="POST",uri="/v1/txn",status="200",le="+Inf"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="other",method="PUT",uri="/v1/kv/**",status="200",le="0.05"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="other",method="PUT",uri="/v1/kv/**",status="200",le="0.15"}'
        values: '0+0x60'
      - series: 'http_server_requests_seconds_bucket{instance="other",method="PUT",uri="/v1/kv/**",status="200",le="0.5"}'
        values: '0+100x60'
      - series: 'http_server_requests_seconds_bucket{instance="other",method="PUT",uri="/v1/kv/**",status="200",le="+Inf"}'
        values: '0+100x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveRequestsSlow",alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: VarveErrorRatio warns above one in a hundred
    interval: 1m
    input_series:
      - series: 'varve_build_info{instance="a",version="1.0.0"}'
        values: '1x600'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="200"}'
        values: '0+5880x60'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="503"}'
        values: '0+120x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveErrorRatio",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveErrorRatio",alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="VarveErrorRatio",severity="warning"}'
            value: 1

  - name: VarveErrorRatio is critical above five in a hundred
    interval: 1m
    input_series:
      - series: 'varve_build_info{instance="a",version="1.0.0"}'
        values: '1x600'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="200"}'
        values: '0+5400x60'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="503"}'
        values: '0+600x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveErrorRatio",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveErrorRatio",severity="critical"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveErrorRatio",alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="VarveErrorRatio",severity="critical"}'
            value: 1
          - labels: '{alertname="VarveErrorRatio",severity="warning"}'
            value: 1

  - name: VarveErrorRatio keeps quiet below that, for one error among few requests, and for refusals that are the client's
    interval: 1m
    input_series:
      - series: 'varve_build_info{instance="a",version="1.0.0"}'
        values: '1x600'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="200"}'
        values: '0+5970x60'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="500"}'
        values: '0+30x60'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="409"}'
        values: '0+3000x60'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="404"}'
        values: '0+3000x60'
      - series: 'varve_build_info{instance="few",version="1.0.0"}'
        values: '1x60'
      - series: 'http_server_requests_seconds_count{instance="few",method="PUT",uri="/v1/kv/**",status="500"}'
        values: '0x10 1x50'
      - series: 'http_server_requests_seconds_count{instance="few",method="PUT",uri="/v1/kv/**",status="200"}'
        values: '0+1x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveErrorRatio",alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveErrorRatio",alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: VarveHistoryShortened fires for the kind of rule that lost history
    interval: 1m
    input_series:
      - series: 'varve_history_shortened{instance="a",rule="default"}'
        values: '1x30'
      - series: 'varve_history_shortened{instance="a",rule="prefix"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveHistoryShortened",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveHistoryShortened",alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - labels: '{alertname="VarveHistoryShortened",severity="warning"}'
            value: 1

  - name: VarveQuotaNearlyFull fires above 95 %
    interval: 1m
    input_series:
      - series: 'varve_quota_bytes{instance="a"}'
        values: '1000x30'
      - series: 'varve_db_bytes{instance="a"}'
        values: '960x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveQuotaNearlyFull",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveQuotaNearlyFull",alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - labels: '{alertname="VarveQuotaNearlyFull",severity="critical"}'
            value: 1

  - name: VarveQuotaNearlyFull keeps quiet below, and without a quota
    interval: 1m
    input_series:
      - series: 'varve_quota_bytes{instance="a"}'
        values: '1000x30'
      - series: 'varve_db_bytes{instance="a"}'
        values: '940x30'
      - series: 'varve_quota_bytes{instance="b"}'
        values: '0x30'
      - series: 'varve_db_bytes{instance="b"}'
        values: '960x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveQuotaNearlyFull",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: VarveDiskLow warns below 20 %, and is critical below 10 %
    interval: 1m
    input_series:
      - series: 'varve_disk_capacity_bytes{instance="a"}'
        values: '1000x30'
      - series: 'varve_disk_free_bytes{instance="a"}'
        values: '210x5 190x5 90x5 300x10'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveDiskLow",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveDiskLow",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveDiskLow",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveDiskLow",alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="VarveDiskLow",severity="critical"}'
            value: 1
          - labels: '{alertname="VarveDiskLow",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveDiskLow",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: VarveMemoryHigh warns above the budget
    interval: 1m
    input_series:
      - series: 'varve_memory_budget_bytes{instance="a",part="heap"}'
        values: '1000x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="block_cache"}'
        values: '200x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="write_buffers"}'
        values: '150x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="slack"}'
        values: '150x60'
      - series: 'varve_memory_limit_bytes{instance="a"}'
        values: '8000x60'
      - series: 'varve_process_rss_bytes{instance="a"}'
        values: '1900x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMemoryHigh",alertstate="firing"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMemoryHigh",alertstate="firing"})
        eval_time: 31m
        exp_samples:
          - labels: '{alertname="VarveMemoryHigh",severity="warning"}'
            value: 1

  - name: VarveMemoryHigh is critical near the limit
    interval: 1m
    input_series:
      - series: 'varve_memory_budget_bytes{instance="a",part="heap"}'
        values: '1000x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="block_cache"}'
        values: '200x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="write_buffers"}'
        values: '150x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="slack"}'
        values: '150x60'
      - series: 'varve_memory_limit_bytes{instance="a"}'
        values: '1600x60'
      - series: 'varve_process_rss_bytes{instance="a"}'
        values: '1550x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMemoryHigh",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMemoryHigh",alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="VarveMemoryHigh",severity="critical"}'
            value: 1

  - name: VarveMemoryHigh keeps quiet when all of the budget is used
    interval: 1m
    input_series:
      - series: 'varve_memory_budget_bytes{instance="a",part="heap"}'
        values: '1000x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="block_cache"}'
        values: '200x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="write_buffers"}'
        values: '150x60'
      - series: 'varve_memory_budget_bytes{instance="a",part="slack"}'
        values: '150x60'
      - series: 'varve_memory_limit_bytes{instance="a"}'
        values: '1600x60'
      - series: 'varve_process_rss_bytes{instance="a"}'
        values: '240x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMemoryHigh",alertstate="firing"})
        eval_time: 50m
        exp_samples: []

  - name: VarveJobFailing fires after three failures in a row
    interval: 1m
    input_series:
      - series: 'varve_job_consecutive_failures{job="flush",instance="a"}'
        values: '0x5 2x5 3x10'
      - series: 'varve_job_consecutive_failures{job="prune",instance="a"}'
        values: '0x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveJobFailing",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveJobFailing",alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - labels: '{alertname="VarveJobFailing",severity="warning"}'
            value: 1

  - name: VarveJobFailing fires for a job that has not run for long, under both names of the label
    interval: 1m
    input_series:
      - series: 'varve_job_consecutive_failures{job="prune",instance="a"}'
        values: '0x60'
      - series: 'varve_job_interval_seconds{job="prune",instance="a"}'
        values: '60x60'
      - series: 'varve_job_last_success_timestamp_seconds{job="prune",instance="a"}'
        values: '0x60'
      - series: 'varve_job_consecutive_failures{job="varve",exported_job="expire",instance="b"}'
        values: '0x60'
      - series: 'varve_job_interval_seconds{job="varve",exported_job="expire",instance="b"}'
        values: '1x60'
      - series: 'varve_job_last_success_timestamp_seconds{job="varve",exported_job="expire",instance="b"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveJobFailing",alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - labels: '{alertname="VarveJobFailing",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveJobFailing",alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - labels: '{alertname="VarveJobFailing",severity="warning"}'
            value: 2

  - name: VarveJobFailing keeps quiet for a flush without work, for jobs without a timer, and for a new store with a long interval
    interval: 1m
    input_series:
      - series: 'varve_job_consecutive_failures{job="flush",instance="a"}'
        values: '0x300'
      - series: 'varve_job_interval_seconds{job="flush",instance="a"}'
        values: '60x300'
      - series: 'varve_job_last_success_timestamp_seconds{job="flush",instance="a"}'
        values: '0x300'
      - series: 'varve_job_consecutive_failures{job="compact",instance="a"}'
        values: '0x300'
      - series: 'varve_job_interval_seconds{job="compact",instance="a"}'
        values: '0x300'
      - series: 'varve_job_last_success_timestamp_seconds{job="compact",instance="a"}'
        values: '0x300'
      - series: 'varve_job_consecutive_failures{job="checkpoint",instance="a"}'
        values: '0x300'
      - series: 'varve_job_interval_seconds{job="checkpoint",instance="a"}'
        values: '86400x300'
      - series: 'varve_job_last_success_timestamp_seconds{job="checkpoint",instance="a"}'
        values: '0x300'
      - series: 'varve_job_consecutive_failures{job="checkpoint",instance="b"}'
        values: '0x300'
      - series: 'varve_job_interval_seconds{job="checkpoint",instance="b"}'
        values: '0x300'
      - series: 'varve_job_last_success_timestamp_seconds{job="checkpoint",instance="b"}'
        values: '0x300'
      - series: 'varve_job_consecutive_failures{job="varve",exported_job="flush",instance="c"}'
        values: '0x300'
      - series: 'varve_job_interval_seconds{job="varve",exported_job="flush",instance="c"}'
        values: '60x300'
      - series: 'varve_job_last_success_timestamp_seconds{job="varve",exported_job="flush",instance="c"}'
        values: '0x300'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveJobFailing",alertstate="firing"})
        eval_time: 290m
        exp_samples: []

  - name: VarveBackupStale warns after minutes, is critical after an hour, and ends with the next upload
    interval: 1m
    input_series:
      - series: 'varve_backup_age_seconds{instance="a"}'
        values: '0+60x70 5x10'
      - series: 'varve_backup_interval_seconds{kind="log",instance="a"}'
        values: '10x80'
      - series: 'varve_backup_interval_seconds{kind="checkpoint",instance="a"}'
        values: '21600x80'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="VarveBackupStale",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="VarveBackupStale",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 67m
        exp_samples:
          - labels: '{alertname="VarveBackupStale",severity="warning"}'
            value: 1
          - labels: '{alertname="VarveBackupStale",severity="critical"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 72m
        exp_samples: []

  - name: VarveBackupStale keeps quiet about a follower whose log is uploaded hourly
    interval: 1m
    input_series:
      - series: 'varve_backup_age_seconds{instance="a"}'
        values: '0+60x119 3600+60x59'
      - series: 'varve_backup_interval_seconds{kind="log",instance="a"}'
        values: '3600x180'
      - series: 'varve_backup_interval_seconds{kind="checkpoint",instance="a"}'
        values: '21600x180'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 119m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 179m
        exp_samples: []

  - name: The alerts about backups keep quiet without one
    interval: 1m
    input_series:
      - series: 'varve_build_info{instance="a"}'
        values: '1x90'
      - series: 'up{job="varve",instance="a"}'
        values: '1x90'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveBackupStale",alertstate="firing"})
        eval_time: 90m
        exp_samples: []

  - name: VarveStoreDamaged warns of a file that fails the scrub, and is critical once the store is read-only
    interval: 1m
    input_series:
      - series: 'varve_scrub_failed_files{instance="a"}'
        values: '0x5 1x4 0x20'
      - series: 'varve_store_damaged{instance="a"}'
        values: '0x15 1x4 0x10'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveStoreDamaged",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveStoreDamaged",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveStoreDamaged",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveStoreDamaged",alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - labels: '{alertname="VarveStoreDamaged",severity="critical"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveStoreDamaged",alertstate="firing"})
        eval_time: 25m
        exp_samples: []

  - name: VarveVerifyFailed fires for one failure, and ends after an hour
    interval: 1m
    input_series:
      - series: 'varve_checkpoint_verify_failures_total{instance="a"}'
        values: '0x5 1x100'
      - series: 'varve_checkpoint_verify_failures_total{instance="b"}'
        values: '3x100'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveVerifyFailed",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveVerifyFailed",alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="VarveVerifyFailed",severity="critical"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveVerifyFailed",alertstate="firing"})
        eval_time: 80m
        exp_samples: []

  # All that there is, of a store that is new and then idle for hours: nothing fires, and nothing is about to.
  - name: VarveMirrorStale fires for a mirror that waits for an operator
    interval: 1m
    input_series:
      - series: 'varve_mirrors{instance="a",state="blocked"}'
        values: '0x5 1x20'
      - series: 'varve_mirrors{instance="b",state="connecting"}'
        values: '1x25'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMirrorStale",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMirrorStale",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveMirrorStale",severity="warning"}'
            value: 1

  - name: VarveMirrorStale fires when a mirror stays far behind
    interval: 1m
    input_series:
      - series: 'varve_mirror_lag_seconds{instance="a"}'
        values: '400+30x30'
      - series: 'varve_mirror_lag_seconds{instance="b"}'
        values: '200x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMirrorStale",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveMirrorStale",alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - labels: '{alertname="VarveMirrorStale",severity="warning"}'
            value: 1

  - name: VarveNoLeader fires once no node of a cluster has led for half a minute
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '1x5 0x15'
      - series: 'varve_cluster_leading{job="varve",instance="b"}'
        values: '0x20'
      - series: 'varve_cluster_leading{job="varve",instance="c"}'
        values: '0x20'
      - series: 'varve_cluster_leading{job="varve-other",instance="d"}'
        values: '1x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoLeader",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoLeader",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoLeader",alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="VarveNoLeader",severity="critical"}'
            value: 1

  - name: VarveNoLeader keeps quiet while another node takes over
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '1x5 0x15'
      - series: 'varve_cluster_leading{job="varve",instance="b"}'
        values: '0x6 1x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoLeader",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoLeader",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoLeader",alertstate="firing"})
        eval_time: 15m
        exp_samples: []

  - name: VarveNoMargin fires when two of three nodes are left, and ends when the third is back
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '1x30'
      - series: 'varve_cluster_members{job="varve",instance="a"}'
        values: '3x30'
      - series: 'varve_cluster_reachable{job="varve",instance="a"}'
        values: '3x5 2x14 3x9'
      - series: 'varve_cluster_leading{job="varve",instance="b"}'
        values: '0x30'
      - series: 'varve_cluster_members{job="varve",instance="b"}'
        values: '3x30'
      - series: 'varve_cluster_reachable{job="varve",instance="b"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="VarveNoMargin",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 25m
        exp_samples: []

  - name: VarveNoMargin keeps quiet for four of five nodes, for a cluster of one, and without a leader
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="five",instance="a"}'
        values: '1x30'
      - series: 'varve_cluster_members{job="five",instance="a"}'
        values: '5x30'
      - series: 'varve_cluster_reachable{job="five",instance="a"}'
        values: '4x30'
      - series: 'varve_cluster_leading{job="one",instance="b"}'
        values: '1x30'
      - series: 'varve_cluster_members{job="one",instance="b"}'
        values: '1x30'
      - series: 'varve_cluster_reachable{job="one",instance="b"}'
        values: '1x30'
      - series: 'varve_cluster_leading{job="none",instance="c"}'
        values: '0x30'
      - series: 'varve_cluster_members{job="none",instance="c"}'
        values: '3x30'
      - series: 'varve_cluster_reachable{job="none",instance="c"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: VarveNoMargin fires for a failover problem that only a follower sees, and ends with it
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '1x30'
      - series: 'varve_cluster_members{job="varve",instance="a"}'
        values: '3x30'
      - series: 'varve_cluster_reachable{job="varve",instance="a"}'
        values: '3x30'
      - series: 'varve_cluster_failover_problems{job="varve",instance="a"}'
        values: '0x30'
      - series: 'varve_cluster_failover_problems{job="varve",instance="b"}'
        values: '0x5 1x14 0x9'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="VarveNoMargin",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 25m
        exp_samples: []

  - name: VarveNoMargin fires for three of five nodes
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '1x30'
      - series: 'varve_cluster_members{job="varve",instance="a"}'
        values: '5x30'
      - series: 'varve_cluster_reachable{job="varve",instance="a"}'
        values: '3x30'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="VarveNoMargin",severity="warning"}'
            value: 1

  - name: VarveNoMargin fires for the cluster that lost a node, although another one in the namespace is complete
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{namespace="ns",job="varve",instance="varve-0"}'
        values: '1x30'
      - series: 'varve_cluster_members{namespace="ns",job="varve",instance="varve-0"}'
        values: '3x30'
      - series: 'varve_cluster_reachable{namespace="ns",job="varve",instance="varve-0"}'
        values: '3x30'
      - series: 'varve_cluster_leading{namespace="ns",job="orders-varve",instance="orders-varve-0"}'
        values: '1x30'
      - series: 'varve_cluster_members{namespace="ns",job="orders-varve",instance="orders-varve-0"}'
        values: '3x30'
      - series: 'varve_cluster_reachable{namespace="ns",job="orders-varve",instance="orders-varve-0"}'
        values: '2x30'
    promql_expr_test:
      - expr: count by (alertname, severity, job) (ALERTS{alertname="VarveNoMargin",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="VarveNoMargin",severity="warning",job="orders-varve"}'
            value: 1

  - name: VarveSeveralLeaders fires for one cluster, and not for two that have a leader each
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '1x20'
      - series: 'varve_cluster_leading{job="varve",instance="b"}'
        values: '0x5 1x15'
      - series: 'varve_cluster_leading{job="varve-other",instance="c"}'
        values: '1x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveSeveralLeaders",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveSeveralLeaders",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveSeveralLeaders",severity="critical"}'
            value: 1

  - name: VarveSeveralLeaders keeps quiet while the lead changes hands
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '1x6 0x14'
      - series: 'varve_cluster_leading{job="varve",instance="b"}'
        values: '0x5 1x15'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveSeveralLeaders",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveSeveralLeaders",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveSeveralLeaders",alertstate="firing"})
        eval_time: 10m
        exp_samples: []

  - name: VarveNoLeader fires for a cluster whose nodes all fall behind
    interval: 1m
    input_series:
      - series: 'varve_cluster_leading{job="varve",instance="a"}'
        values: '0x20'
      - series: 'varve_cluster_leading{job="varve",instance="b"}'
        values: '0x20'
      - series: 'varve_cluster_lag_seconds{job="varve",instance="a"}'
        values: '0+60x20'
      - series: 'varve_cluster_lag_seconds{job="varve",instance="b"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNoLeader",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="VarveNoLeader",severity="critical"}'
            value: 1

  - name: VarveNodeRepair fires for fifteen minutes after a repair between two scrapes
    interval: 1m
    input_series:
      - series: 'varve_cluster_repairing{job="varve",instance="a"}'
        values: '0x200'
      - series: 'varve_cluster_repairs_total{job="varve",instance="a"}'
        values: '0x70 1x129'
      - series: 'process_start_time_seconds{job="varve",instance="a"}'
        values: '0x200'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 70m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 72m
        exp_samples:
          - labels: '{alertname="VarveNodeRepair",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 82m
        exp_samples:
          - labels: '{alertname="VarveNodeRepair",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 90m
        exp_samples: []

  - name: VarveNodeRepair fires for fifteen minutes after a repair at the start
    interval: 1m
    input_series:
      - series: 'varve_cluster_repairing{job="varve",instance="a"}'
        values: '0x200'
      - series: 'varve_cluster_repairs_total{job="varve",instance="a"}'
        values: '1x200'
      - series: 'process_start_time_seconds{job="varve",instance="a"}'
        values: '0x200'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - labels: '{alertname="VarveNodeRepair",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: VarveNodeRepair fires as long as a repair lasts
    interval: 1m
    input_series:
      - series: 'varve_cluster_repairing{job="varve",instance="a"}'
        values: '1x100 0x99'
      - series: 'varve_cluster_repairs_total{job="varve",instance="a"}'
        values: '1x200'
      - series: 'process_start_time_seconds{job="varve",instance="a"}'
        values: '0x200'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 95m
        exp_samples:
          - labels: '{alertname="VarveNodeRepair",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodeRepair",alertstate="firing"})
        eval_time: 105m
        exp_samples: []

  - name: VarveNodesDisagree fires until a comparison finds a majority
    interval: 1m
    input_series:
      - series: 'varve_cluster_comparison_undecided{job="varve",instance="a"}'
        values: '0x5 1x10 0x10'
      - series: 'varve_cluster_comparison_undecided{job="varve",instance="b"}'
        values: '0x27'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodesDisagree",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodesDisagree",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveNodesDisagree",severity="critical"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveNodesDisagree",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: an idle store
    interval: 1m
    input_series:
      - series: 'up{job="varve",instance="a"}'
        values: '1x240'
      - series: 'varve_build_info{instance="a",version="1.0.0"}'
        values: '1x240'
      - series: 'process_start_time_seconds{instance="a"}'
        values: '0x240'
      - series: 'varve_engine_state{state="open",instance="a"}'
        values: '1x240'
      - series: 'varve_engine_state{state="read_only",instance="a"}'
        values: '0x240'
      - series: 'varve_engine_reopenings_total{instance="a"}'
        values: '0x240'
      - series: 'varve_rocksdb_background_errors{instance="a"}'
        values: '0x240'
      - series: 'varve_alarm{type="disk",instance="a"}'
        values: '0x240'
      - series: 'varve_writes_stuck{instance="a"}'
        values: '0x240'
      - series: 'varve_write_stall_state{instance="a"}'
        values: '0x240'
      - series: 'varve_rocksdb_l0_files{instance="a"}'
        values: '0x240'
      - series: 'varve_rocksdb_pending_compaction_bytes{instance="a"}'
        values: '0x240'
      - series: 'varve_rocksdb_sst_bytes{instance="a",kind="total"}'
        values: '0x240'
      - series: 'varve_rocksdb_sst_bytes{instance="a",kind="live"}'
        values: '0x240'
      - series: 'varve_versions_estimate{instance="a"}'
        values: '0x240'
      - series: 'varve_txn_oldest_age_seconds{instance="a"}'
        values: '0x240'
      - series: 'varve_oldest_snapshot_age_seconds{instance="a"}'
        values: '0x240'
      - series: 'varve_gc_hold_age_seconds{instance="a",holder="hold"}'
        values: '0x240'
      - series: 'varve_quota_bytes{instance="a"}'
        values: '0x240'
      - series: 'varve_db_bytes{instance="a"}'
        values: '50000x240'
      - series: 'varve_disk_free_bytes{instance="a"}'
        values: '50000000000x240'
      - series: 'varve_disk_capacity_bytes{instance="a"}'
        values: '100000000000x240'
      - series: 'varve_disk_reserve_bytes{instance="a"}'
        values: '1000000000x240'
      - series: 'process_cpu_usage{instance="a"}'
        values: '0.01x240'
      - series: 'varve_process_rss_bytes{instance="a"}'
        values: '400x240'
      - series: 'varve_memory_limit_bytes{instance="a"}'
        values: '2000x240'
      - series: 'varve_memory_budget_bytes{instance="a",part="heap"}'
        values: '1000x240'
      - series: 'varve_checkpoint_last_success_timestamp_seconds{instance="a"}'
        values: '0x240'
      - series: 'varve_checkpoint_verify_failures_total{instance="a"}'
        values: '0x240'
      - series: 'varve_txn_completed_total{instance="a",outcome="committed"}'
        values: '0x240'
      - series: 'varve_txn_completed_total{instance="a",outcome="conflict"}'
        values: '0x240'
      - series: 'varve_job_consecutive_failures{job="flush",instance="a"}'
        values: '0x240'
      - series: 'varve_job_interval_seconds{job="flush",instance="a"}'
        values: '60x240'
      - series: 'varve_job_last_success_timestamp_seconds{job="flush",instance="a"}'
        values: '0x240'
      - series: 'varve_job_consecutive_failures{job="prune",instance="a"}'
        values: '0x240'
      - series: 'varve_job_interval_seconds{job="prune",instance="a"}'
        values: '60x240'
      - series: 'varve_job_last_success_timestamp_seconds{job="prune",instance="a"}'
        values: '0+60x240'
      - series: 'varve_job_consecutive_failures{job="compact",instance="a"}'
        values: '0x240'
      - series: 'varve_job_interval_seconds{job="compact",instance="a"}'
        values: '0x240'
      - series: 'varve_job_last_success_timestamp_seconds{job="compact",instance="a"}'
        values: '0x240'
      - series: 'varve_job_consecutive_failures{job="expire",instance="a"}'
        values: '0x240'
      - series: 'varve_job_interval_seconds{job="expire",instance="a"}'
        values: '1x240'
      - series: 'varve_job_last_success_timestamp_seconds{job="expire",instance="a"}'
        values: '0+60x240'
      - series: 'varve_job_consecutive_failures{job="monitor",instance="a"}'
        values: '0x240'
      - series: 'varve_job_interval_seconds{job="monitor",instance="a"}'
        values: '0.5x240'
      - series: 'varve_job_last_success_timestamp_seconds{job="monitor",instance="a"}'
        values: '0+60x240'
      - series: 'varve_job_consecutive_failures{job="checkpoint",instance="a"}'
        values: '0x240'
      - series: 'varve_job_interval_seconds{job="checkpoint",instance="a"}'
        values: '0x240'
      - series: 'varve_job_last_success_timestamp_seconds{job="checkpoint",instance="a"}'
        values: '0x240'
      - series: 'varve_wal_sync_duration_seconds_bucket{instance="a",le="0.01"}'
        values: '0+0x240'
      - series: 'varve_wal_sync_duration_seconds_bucket{instance="a",le="0.5"}'
        values: '0+0x240'
      - series: 'varve_wal_sync_duration_seconds_bucket{instance="a",le="1"}'
        values: '0+0x240'
      - series: 'varve_wal_sync_duration_seconds_bucket{instance="a",le="2.5"}'
        values: '0+0x240'
      - series: 'varve_wal_sync_duration_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="wal",le="0.01"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="wal",le="0.25"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="wal",le="1"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="wal",le="2.5"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="wal",le="+Inf"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="queue",le="0.01"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="queue",le="0.25"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="queue",le="1"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="queue",le="2.5"}'
        values: '0+0x240'
      - series: 'varve_txn_commit_duration_seconds_bucket{instance="a",phase="queue",le="+Inf"}'
        values: '0+0x240'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/kv/**",status="200",le="0.05"}'
        values: '0+0x240'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/kv/**",status="200",le="0.15"}'
        values: '0+0x240'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/kv/**",status="200",le="0.5"}'
        values: '0+0x240'
      - series: 'http_server_requests_seconds_bucket{instance="a",method="GET",uri="/v1/kv/**",status="200",le="+Inf"}'
        values: '0+0x240'
      - series: 'http_server_requests_seconds_count{instance="a",method="PUT",uri="/v1/kv/**",status="200"}'
        values: '0+0x240'
      - series: 'varve_watch_lag_seconds{instance="a"}'
        values: '0x240'
      - series: 'varve_watch_ended_total{instance="a",reason="error"}'
        values: '0x240'
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS
        eval_time: 20m
        exp_samples: []
      - expr: ALERTS
        eval_time: 2h
        exp_samples: []
      - expr: ALERTS
        eval_time: 4h
        exp_samples: []

  - name: VarveCertificateExpiring fires two weeks and three days before the end, and not without a certificate
    interval: 1m
    input_series:
      - series: 'varve_certificate_expiry_timestamp_seconds{instance="a"}'
        values: '1296000x9 1123200x9 172800x9 7776000x9'
      - series: 'varve_certificate_expiry_timestamp_seconds{instance="b"}'
        values: '0x40'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveCertificateExpiring",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveCertificateExpiring",alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - labels: '{alertname="VarveCertificateExpiring",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveCertificateExpiring",alertstate="firing"})
        eval_time: 29m
        exp_samples:
          - labels: '{alertname="VarveCertificateExpiring",severity="warning"}'
            value: 1
          - labels: '{alertname="VarveCertificateExpiring",severity="critical"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveCertificateExpiring",alertstate="firing"})
        eval_time: 31m
        exp_samples: []

  - name: VarveCertificateExpiring keeps firing after the end
    interval: 1m
    input_series:
      - series: 'varve_certificate_expiry_timestamp_seconds{instance="a"}'
        values: '60x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveCertificateExpiring",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="VarveCertificateExpiring",severity="warning"}'
            value: 1
          - labels: '{alertname="VarveCertificateExpiring",severity="critical"}'
            value: 1

  - name: VarveClockOffset fires for a step that lasts, not for a short or a small one
    interval: 1m
    input_series:
      - series: 'varve_clock_offset_seconds{instance="a"}'
        values: '0 172800 0x7 -3600x9 2x9'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveClockOffset",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveClockOffset",alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - labels: '{alertname="VarveClockOffset",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveClockOffset",alertstate="firing"})
        eval_time: 28m
        exp_samples: []

  - name: VarveReloadFailing fires for a failure that lasts, not for a file that is being replaced
    interval: 1m
    input_series:
      - series: 'varve_security_reload_failing{type="tokens",instance="a"}'
        values: '0x9 1x9 0x9'
      - series: 'varve_security_reload_failing{type="certificates",instance="a"}'
        values: '0 1 0x27'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveReloadFailing",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveReloadFailing",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveReloadFailing",alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - labels: '{alertname="VarveReloadFailing",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveReloadFailing",alertstate="firing"})
        eval_time: 21m
        exp_samples: []

  - name: VarveQueueBacklog fires once the next job has waited for 15 minutes
    interval: 1m
    input_series:
      - series: 'varve_queue_age_seconds{queue="mail",instance="a"}'
        values: '0+60x18 0x3'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveQueueBacklog",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveQueueBacklog",alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - labels: '{alertname="VarveQueueBacklog",severity="warning"}'
            value: 1
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveQueueBacklog",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: VarveTableNearlyFull fires for each table above 80 % of its limit
    interval: 1m
    input_series:
      - series: 'varve_table_used{table="idempotency_records",instance="a"}'
        values: '80x5 81x10'
      - series: 'varve_table_limit{table="idempotency_records",instance="a"}'
        values: '100x16'
      - series: 'varve_table_used{table="watchers",instance="a"}'
        values: '0x16'
      - series: 'varve_table_limit{table="watchers",instance="a"}'
        values: '0x16'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveTableNearlyFull",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertname="VarveTableNearlyFull",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="VarveTableNearlyFull",severity="warning"}'
            value: 1
