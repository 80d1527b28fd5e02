{{- include "varve.validate" . -}}
{{- include "varve.guard" . -}}
{{- $ownClaim := and .Values.persistence.enabled (not .Values.persistence.existingClaim) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "server") | nindent 2 }}
spec:
  # An update stops a pod before it starts the new one, and goes on to the next pod when that one is ready.
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "varve.fullname" . }}-headless
  revisionHistoryLimit: 5
  # The nodes of a cluster are ready only together. And OrderedReady would not replace a pod that never becomes ready.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
    {{- if eq .Values.updateStrategy "OnDelete" }}
    # Removes what Kubernetes has filled in for RollingUpdate, and refuses here.
    rollingUpdate: null
    {{- else }}
    # Without it, a pod that is deleted during an update comes back with the old revision.
    rollingUpdate:
      partition: 0
    {{- end }}
  {{- if include "varve.isCluster" . }}
  # A node that has just started is ready for up to 10 s even if it is behind.
  minReadySeconds: 15
  {{- end }}
  selector:
    matchLabels:
      {{- include "varve.selectorLabels" (dict "root" . "component" "server") | nindent 6 }}
  {{- if $ownClaim }}
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml .Values.persistence.retentionPolicy | nindent 4 }}
  {{- end }}
  template:
    {{- include "varve.podTemplate" . | nindent 4 }}
  {{- if $ownClaim }}
  volumeClaimTemplates:
    - {{ include "varve.claimTemplate" . | indent 6 | trim }}
  {{- end }}
