{{- if .Values.metrics.serviceMonitor.enabled -}}
{{- $name := include "varve.fullname" . -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "metrics" "namespace" .Values.metrics.serviceMonitor.namespace "labels" .Values.metrics.serviceMonitor.labels) | nindent 2 }}
spec:
  namespaceSelector:
    matchNames:
      - {{ .Release.Namespace }}
  selector:
    matchLabels:
      {{- include "varve.selectorLabels" (dict "root" . "component" "metrics") | nindent 6 }}
  endpoints:
    - port: metrics
      path: /actuator/prometheus
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      scrapeTimeout: {{ .Values.metrics.serviceMonitor.scrapeTimeout }}
      # Varve's own label "job" names its jobs; it must not become "exported_job".
      honorLabels: true
      {{- if ne .Values.security.mode "none" }}
      authorization:
        type: Bearer
        credentials:
          {{- include "varve.metricsToken" . | nindent 10 }}
      {{- end }}
      relabelings:
        # The name of the pod survives a restart, its address does not. So the series continue.
        - sourceLabels:
            - __meta_kubernetes_pod_name
          targetLabel: instance
          action: replace
        # A separate job for each release: the alerts treat the instances of one job as one cluster. VarveDown finds the job
        # by "varve" in its name.
        - targetLabel: job
          replacement: {{ ternary $name (printf "varve/%s" $name) (contains "varve" $name) }}
          action: replace
        {{- with .Values.metrics.serviceMonitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.metrics.serviceMonitor.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
