{{- if .Values.podDisruptionBudget.enabled -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "server") | nindent 2 }}
spec:
  # A cluster needs most of its pods. For a single store, minAvailable: 1 would block every drain of its node.
  maxUnavailable: 1
  # A pod of a cluster may be needed for a majority although it is not ready, so it leaves only while the others are ready.
  # Under the same rule, a single store that is not ready could never be drained.
  unhealthyPodEvictionPolicy: {{ if include "varve.isCluster" . }}IfHealthyBudget{{ else }}AlwaysAllow{{ end }}
  selector:
    matchLabels:
      {{- include "varve.selectorLabels" (dict "root" . "component" "server") | nindent 6 }}
{{- end }}
