{{- with .Values.metrics.prometheusRule }}
{{- if .enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "varve.metadata" (dict "root" $ "component" "metrics" "namespace" .namespace "labels" .labels) | nindent 2 }}
spec:
  {{- $rules := $.Files.Get "files/varve-alerts.yml" }}
  {{- with .runbookUrl }}
  {{- $rules = $rules | replace "docs/monitoring/runbooks.md#" (printf "%s#" .) }}
  {{- end }}
  {{- $rules | nindent 2 }}
{{- end }}
{{- end }}
