{{/*
The pod of the store. Nothing here may depend on replicaCount: a change of the members must replace no pod, because
the members that leave or join need the others running.
*/}}
{{- define "varve.podTemplate" -}}
{{- $annotations := dict "kubectl.kubernetes.io/default-container" "varve" -}}
{{- /* The settings are part of the template, so that a pod never runs with those of another revision. */ -}}
{{- $_ := set $annotations "varve/settings" (printf "%s\n" (include "varve.config" .)) -}}
{{- $annotations = merge $annotations (deepCopy .Values.podAnnotations) (deepCopy .Values.commonAnnotations) -}}
{{- $labels := include "varve.podLabels" (dict "root" . "component" "server" "labels" .Values.podLabels) -}}
{{- $spec := include "varve.podSpec" . -}}
{{- $_ := set $annotations "checksum/template" (print $labels (toYaml $annotations) (toYaml (fromYaml $spec)) | sha256sum) -}}
metadata:
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
spec:
  {{- $spec | nindent 2 }}
{{- end -}}

{{- define "varve.podChecksum" -}}
{{- index (include "varve.podTemplate" . | fromYaml).metadata.annotations "checksum/template" -}}
{{- end -}}

{{- define "varve.podSpec" -}}
{{ include "varve.podBasics" . }}
terminationGracePeriodSeconds: {{ add .Values.shutdown.stopTimeoutSeconds .Values.terminationGracePeriodSeconds }}
{{- with .Values.affinity }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.topologySpreadConstraints }}
{{- $own := dict "matchLabels" (include "varve.selectorLabels" (dict "root" $ "component" "server") | fromYaml) }}
topologySpreadConstraints:
  {{- range . }}
  {{- list (set (deepCopy .) "labelSelector" (default $own .labelSelector)) | toYaml | nindent 2 }}
  {{- end }}
{{- end }}
{{- with .Values.initContainers }}
initContainers:
  {{- toYaml . | nindent 2 }}
{{- end }}
containers:
  - name: varve
    image: {{ include "varve.image" . }}
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    {{- if .Values.diagnosticMode }}
    # A shell in front of "sleep", which as the first process would not hear SIGTERM.
    command:
      - bash
      - -c
    args:
      - trap 'exit 0' TERM; sleep infinity & wait
    {{- end }}
    ports:
      - name: http
        containerPort: 8080
        protocol: TCP
      - name: metrics
        containerPort: 8081
        protocol: TCP
      - name: peers
        containerPort: 9600
        protocol: TCP
      {{- if .Values.etcd.enabled }}
      - name: etcd
        containerPort: 2379
        protocol: TCP
      {{- end }}
    env:
      - name: MANAGEMENT_SERVER_PORT
        value: "8081"
      - name: MANAGEMENT_SERVER_ADDRESS
        value: 0.0.0.0
      - name: VARVE_CLUSTER_NAME
        value: {{ printf "%s.%s" (include "varve.fullname" .) .Release.Namespace | trunc 64 }}
      - name: VARVE_CLUSTER_NODEID
        valueFrom:
          fieldRef:
            fieldPath: metadata.name
      - name: VARVE_CLUSTER_MEMBERSFILE
        value: /etc/varve-cluster/members
      - name: VARVE_CLUSTER_SSLBUNDLE
        value: nodes
      - name: VARVE_CLUSTER_STOPTIMEOUT
        value: {{ printf "%ds" (int .Values.shutdown.stopTimeoutSeconds) }}
      {{- if .Values.etcd.enabled }}
      {{- /* Clients replace their endpoints with this URL, so it must resolve in every namespace, and be in the certificate. */}}
      {{- $own := printf "%s://$(VARVE_CLUSTER_NODEID).%s-headless.%s.svc:2379" (include "varve.scheme" .) (include "varve.fullname" .) .Release.Namespace }}
      - name: VARVE_ETCD_ADVERTISEURL
        value: {{ default $own .Values.etcd.advertiseUrl | quote }}
      {{- end }}
      {{- with .Values.javaOptions }}
      - name: VARVE_JAVA_OPTIONS
        value: {{ . | quote }}
      {{- end }}
      {{- if include "varve.hasTokenSecret" . }}
      - name: SPRING_CONFIG_IMPORT
        value: configtree:/etc/varve-tokens/
      {{- end }}
      {{- with .Values.backup.existingSecret }}
      {{- range $key := list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
      - name: {{ $key }}
        valueFrom:
          secretKeyRef:
            name: {{ $.Values.backup.existingSecret }}
            key: {{ $key }}
      {{- end }}
      {{- end }}
      {{- with .Values.extraEnv }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
    {{- with .Values.extraEnvFrom }}
    envFrom:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .Values.containerSecurityContext }}
    securityContext:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .Values.resources }}
    resources:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    # A sleeping pod of diagnosticMode fails this probe, so it gets no requests.
    readinessProbe:
      {{- include "varve.probe" (dict "path" "/readyz" "times" .Values.readinessProbe) | nindent 6 }}
    {{- if not .Values.diagnosticMode }}
    startupProbe:
      {{- include "varve.probe" (dict "path" "/startupz" "times" (include "varve.startupTimes" . | fromYaml)) | nindent 6 }}
    livenessProbe:
      {{- include "varve.probe" (dict "path" "/livez" "times" .Values.livenessProbe) | nindent 6 }}
    {{- if .Values.shutdown.preStopSleepSeconds }}
    lifecycle:
      preStop:
        # A command, since the action of this name needs Kubernetes 1.30.
        exec:
          command:
            - sleep
            - {{ .Values.shutdown.preStopSleepSeconds | quote }}
    {{- end }}
    {{- end }}
    volumeMounts:
      - name: data
        mountPath: /var/lib/varve
      - name: config
        mountPath: /etc/varve
        readOnly: true
      - name: tmp
        mountPath: /tmp
      {{- if include "varve.hasTokenSecret" . }}
      - name: tokens
        mountPath: /etc/varve-tokens
        readOnly: true
      {{- end }}
      - name: members
        mountPath: /etc/varve-cluster
        readOnly: true
      - name: tls
        mountPath: /etc/varve-tls
        readOnly: true
      - name: ca
        mountPath: /etc/varve-ca
        readOnly: true
      {{- range $name, $mirror := .Values.mirrors }}
      {{- if $mirror.tokenSecret }}
      - name: mirror-{{ $name }}
        mountPath: /etc/varve-mirrors/{{ $name }}
        readOnly: true
      {{- end }}
      {{- end }}
      {{- if .Values.checkpoints.volume.enabled }}
      - name: checkpoints
        mountPath: /var/lib/varve-checkpoints
      {{- end }}
      {{- with .Values.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
  {{- with .Values.extraContainers }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
volumes:
  - name: config
    downwardAPI:
      items:
        - path: application.yml
          fieldRef:
            fieldPath: metadata.annotations['varve/settings']
  - name: members
    configMap:
      name: {{ include "varve.fullname" . }}-members
  - name: tmp
    emptyDir:
      sizeLimit: {{ .Values.tmpSizeLimit }}
  {{- if include "varve.hasTokenSecret" . }}
  - name: tokens
    {{- with .Values.security.existingSecret }}
    secret:
      secretName: {{ . }}
      defaultMode: 0440
    {{- else }}
    # Only the hashes: the server does not need the tokens.
    projected:
      defaultMode: 0440
      sources:
        {{- range $name, $secret := include "varve.generatedTokens" . | fromYaml }}
        - secret:
            name: {{ $secret }}
            items:
              - key: sha256
                path: varve.security.tokens.{{ $name }}.sha256
        {{- end }}
    {{- end }}
  {{- end }}
  - name: tls
    secret:
      secretName: {{ include "varve.tlsSecret" . }}
      defaultMode: 0440
  {{- include "varve.caVolume" . | nindent 2 }}
  {{- range $name, $mirror := .Values.mirrors }}
  {{- with $mirror.tokenSecret }}
  - name: mirror-{{ $name }}
    secret:
      secretName: {{ . }}
      defaultMode: 0440
  {{- end }}
  {{- end }}
  {{- if .Values.checkpoints.volume.enabled }}
  - name: checkpoints
    persistentVolumeClaim:
      claimName: {{ include "varve.checkpointClaim" . }}
  {{- end }}
  {{- with .Values.persistence }}
  {{- if not .enabled }}
  - name: data
    emptyDir:
      {{- toYaml .emptyDir | nindent 6 }}
  {{- else if .existingClaim }}
  - name: data
    persistentVolumeClaim:
      claimName: {{ .existingClaim }}
  {{- end }}
  {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* Nothing here may change over the life of the StatefulSet, so no label or annotation has a version. */}}
{{- define "varve.claimTemplate" -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  labels:
    {{- include "varve.selectorLabels" (dict "root" . "component" "server") | nindent 4 }}
  {{- with .Values.persistence.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  accessModes:
    {{- toYaml .Values.persistence.accessModes | nindent 4 }}
  {{- with include "varve.storageClass" .Values.persistence.storageClass }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- with .Values.persistence.selector }}
  selector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.persistence.size }}
{{- end -}}
