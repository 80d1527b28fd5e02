# Prometheus for one Varve on this machine. Start it from any directory with
#   prometheus --config.file=docs/monitoring/prometheus.yml
# The rules are found relative to this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - varve-alerts.yml

scrape_configs:
  # The alert VarveDown finds the service by "varve" in this name. Each cluster of nodes needs a separate job.
  - job_name: varve
    # Keeps Varve's own label "job", which Prometheus would rename to "exported_job". The dashboard and the alerts work
    # either way, but queries in the documents use "job".
    honor_labels: true
    metrics_path: /actuator/prometheus
    static_configs:
      - targets:
          - 127.0.0.1:8080
