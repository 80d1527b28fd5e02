{{/* A setting that is left out when it is empty, so that the service's own default holds. */}}
{{- define "varve.setting" -}}
{{- if .value }}
{{ .name }}: {{ .value | quote }}
{{- end }}
{{- end -}}

{{- define "varve.config.spring" -}}
profiles:
  active: {{ ternary (printf "%s,json-logs" .Values.durability.profile) .Values.durability.profile (eq .Values.logFormat "json") }}
lifecycle:
  timeout-per-shutdown-phase: {{ printf "%ds" (int .Values.shutdown.phaseTimeoutSeconds) }}
ssl:
  bundle:
    pem:
      {{- if .Values.tls.enabled }}
      server:
        reload-on-update: true
        keystore:
          certificate: file:/etc/varve-tls/tls.crt
          private-key: file:/etc/varve-tls/tls.key
        {{- with .Values.tls.clients.caLocation }}
        truststore:
          certificate: {{ printf "file:%s" . | quote }}
        {{- end }}
      {{- end }}
      # Apart from the one of the API, whose truststore may have authorities of clients.
      nodes:
        reload-on-update: true
        keystore:
          certificate: file:/etc/varve-tls/tls.crt
          private-key: file:/etc/varve-tls/tls.key
        truststore:
          certificate: file:/etc/varve-ca/ca.crt
{{- end -}}

{{/*
An emptyDir shows the free space of the node, and its pod is evicted above sizeLimit. The other two thirds are for the
commit log and for a compaction, which writes files anew before it deletes the old ones.
*/}}
{{- define "varve.config.maxStoreBytes" -}}
{{- if .Values.disk.maxStoreBytes -}}
{{- .Values.disk.maxStoreBytes -}}
{{- else if and (not .Values.persistence.enabled) .Values.persistence.emptyDir.sizeLimit -}}
{{- div (include "varve.bytes" .Values.persistence.emptyDir.sizeLimit) (mul 3 1024) }}KB
{{- end -}}
{{- end -}}

{{/* Not empty if the values below `security` ask for JWTs. */}}
{{- define "varve.hasIssuer" -}}
{{- if and (ne .mode "none") (or (eq .mode "jwt") .jwt.issuerUri .jwt.publicKeyLocation .grants .issuers) }}true{{ end -}}
{{- end -}}

{{- define "varve.config.issuer" }}
{{- include "varve.setting" (dict "name" "issuer-uri" "value" .issuerUri) }}
{{- include "varve.setting" (dict "name" "jwk-set-uri" "value" .jwkSetUri) }}
{{- include "varve.setting" (dict "name" "public-key-location" "value" .publicKeyLocation) }}
audiences: {{ toJson (default list .audiences) }}
{{- with .algorithms }}
algorithms: {{ toJson . }}
{{- end }}
{{- include "varve.setting" (dict "name" "groups-claim" "value" .groupsClaim) }}
{{- include "varve.setting" (dict "name" "client-id" "value" .clientId) }}
{{- end -}}

{{- define "varve.config.varve" -}}
security:
  mode: {{ .Values.security.mode }}
  {{- if eq .Values.security.mode "none" }}
  allow-anonymous: {{ .Values.security.allowAnonymous }}
  allowed-hosts:
    - {{ printf "%s.%s" (include "varve.fullname" .) .Release.Namespace | quote }}
    - {{ printf "*.%s.svc.%s" .Release.Namespace .Values.clusterDomain | quote }}
    {{- range .Values.ingress.hosts }}
    {{- with .host }}
    - {{ quote . }}
    {{- end }}
    {{- end }}
  {{- end }}
  {{- with .Values.security.secretPrefixes }}
  secret-prefixes: {{ toJson . }}
  {{- end }}
  {{- if include "varve.hasIssuer" .Values.security }}
  {{- with .Values.security.grants }}
  grants: {{ toJson . }}
  {{- end }}
  jwt:
    {{- include "varve.config.issuer" .Values.security.jwt | indent 4 }}
  {{- with .Values.security.issuers }}
  issuers:
    {{- range $name, $issuer := . }}
    {{ $name | quote }}:
      {{- include "varve.config.issuer" $issuer | indent 6 }}
    {{- end }}
  {{- end }}
  {{- end }}
  {{- if eq .Values.security.mode "token" }}
  {{- with .Values.tls.clients.nodeSubject }}
  forwarders:
    nodes: {{ toJson . }}
  {{- end }}
  {{- with include "varve.tokens" . | fromYaml }}
  tokens:
    {{- range $name, $token := . }}
    {{ $name | quote }}:
      {{- with $token.sha256 }}
      sha256: {{ toJson . }}
      {{- end }}
      roles: {{ toJson $token.roles }}
      {{- with $token.prefixes }}
      prefixes: {{ toJson . }}
      {{- end }}
      {{- with $token.writePrefixes }}
      write-prefixes: {{ toJson . }}
      {{- end }}
      {{- include "varve.setting" (dict "name" "expires-at" "value" $token.expiresAt) | indent 6 }}
      {{- include "varve.setting" (dict "name" "certificate-subject" "value" $token.certificateSubject) | indent 6 }}
    {{- end }}
  {{- end }}
  {{- end }}
{{- if eq .Values.durability.profile "wal-on" }}
wal:
  sync: {{ .Values.durability.sync }}
  {{- include "varve.setting" (dict "name" "sync-interval" "value" .Values.durability.syncInterval) | indent 2 }}
{{- end }}
flush:
  {{- include "varve.setting" (dict "name" "interval" "value" .Values.flush.interval) | indent 2 }}
  {{- include "varve.setting" (dict "name" "max-bytes" "value" .Values.flush.maxBytes) | indent 2 }}
  {{- include "varve.setting" (dict "name" "min-bytes" "value" .Values.flush.minBytes) | indent 2 }}
prune:
  {{- include "varve.setting" (dict "name" "interval" "value" .Values.prune.interval) | indent 2 }}
  {{- include "varve.setting" (dict "name" "keep-age" "value" .Values.prune.keepAge) | indent 2 }}
  {{- include "varve.setting" (dict "name" "keep-versions" "value" (int64 .Values.prune.keepVersions)) | indent 2 }}
  {{- include "varve.setting" (dict "name" "max-history-bytes" "value" .Values.prune.maxHistoryBytes) | indent 2 }}
  {{- if kindIs "slice" .Values.prune.rules }}
  rules: {{ toJson .Values.prune.rules }}
  {{- end }}
disk:
  {{- include "varve.setting" (dict "name" "reserve" "value" .Values.disk.reserve) | indent 2 }}
  {{- include "varve.setting" (dict "name" "max-store-bytes" "value" (include "varve.config.maxStoreBytes" .)) | indent 2 }}
{{- with .Values.perCaller }}
{{- if or .requestsPerSecond .bytesPerSecond }}
limits:
  per-caller:
    {{- include "varve.setting" (dict "name" "requests-per-second" "value" (int64 .requestsPerSecond)) | indent 4 }}
    {{- include "varve.setting" (dict "name" "bytes-per-second" "value" .bytesPerSecond) | indent 4 }}
{{- end }}
transaction:
  {{- include "varve.setting" (dict "name" "max-active-per-caller" "value" (int64 .transactions)) | indent 2 }}
watch:
  {{- include "varve.setting" (dict "name" "max-watchers-per-caller" "value" (int64 .watchers)) | indent 2 }}
{{- end }}
scrub:
  {{- include "varve.setting" (dict "name" "interval" "value" .Values.scrub.interval) | indent 2 }}
  {{- include "varve.setting" (dict "name" "rate" "value" .Values.scrub.rate) | indent 2 }}
backup:
  {{- include "varve.setting" (dict "name" "url" "value" .Values.backup.url) | indent 2 }}
  {{- include "varve.setting" (dict "name" "endpoint" "value" .Values.backup.endpoint) | indent 2 }}
  {{- include "varve.setting" (dict "name" "region" "value" .Values.backup.region) | indent 2 }}
  {{- include "varve.setting" (dict "name" "interval" "value" .Values.backup.interval) | indent 2 }}
  {{- include "varve.setting" (dict "name" "log-interval" "value" .Values.backup.logInterval) | indent 2 }}
  {{- include "varve.setting" (dict "name" "keep-age" "value" .Values.backup.keepAge) | indent 2 }}
  {{- include "varve.setting" (dict "name" "max-log-bytes" "value" .Values.backup.maxLogBytes) | indent 2 }}
  {{- include "varve.setting" (dict "name" "keyset-file" "value" .Values.backup.keysetFile) | indent 2 }}
{{- with .Values.restore }}
{{- if .from }}
restore: {{ toJson .from }}
{{- /* All pods have the same settings for as long as the values stay, so the service decides which one restores, and when. */}}
restore-if-empty: true
{{- include "varve.setting" (dict "name" "restore-to" "value" (ternary .to (toString (int64 .to)) (kindIs "string" .to))) }}
{{- end }}
{{- end }}
checkpoint:
  verify: {{ .Values.checkpoints.verify }}
  {{- include "varve.setting" (dict "name" "interval" "value" .Values.checkpoints.interval) | indent 2 }}
  {{- include "varve.setting" (dict "name" "keep" "value" (int64 .Values.checkpoints.keep)) | indent 2 }}
  {{- if .Values.checkpoints.volume.enabled }}
  dir: /var/lib/varve-checkpoints
  {{- end }}
{{- with .Values.mirrors }}
mirrors:
  {{- range $name, $mirror := . }}
  {{ $name | quote }}:
    url: {{ toJson $mirror.url }}
    prefix: {{ toJson $mirror.prefix }}
    overwrite: {{ $mirror.overwrite | default false }}
    {{- with $mirror.into }}
    into: {{ toJson . }}
    {{- end }}
    {{- if $mirror.tokenSecret }}
    token-file: /etc/varve-mirrors/{{ $name }}/token
    {{- end }}
  {{- end }}
{{- end }}
{{- if .Values.etcd.enabled }}
etcd:
  enabled: true
{{- end }}
{{- if .Values.evm.enabled }}
{{- with .Values.evm }}
evm:
  enabled: true
  chain: {{ .chain | quote }}
  chain-id: {{ int64 .chainId | quote }}
  fork: {{ .fork }}
  dev: {{ .dev }}
  state-root: {{ .stateRoot }}
  {{- /* An address alone would lose its quotes on the way, and Spring would read it as a number. */}}
  {{- range $address, $wei := .balances }}
  "balances.{{ lower $address }}": {{ $wei | quote }}
  {{- end }}
  {{- if or .block.interval .block.gasLimit }}
  block:
    {{- include "varve.setting" (dict "name" "interval" "value" .block.interval) | indent 4 }}
    {{- include "varve.setting" (dict "name" "gas-limit" "value" (int64 .block.gasLimit)) | indent 4 }}
  {{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* application.yml: the named values, and over them whatever stands in .Values.config. */}}
{{- define "varve.config" -}}
{{- $varve := dict -}}
{{- range $name, $settings := include "varve.config.varve" . | fromYaml -}}
{{- with $settings }}{{ $_ := set $varve $name . }}{{ end -}}
{{- end -}}
{{- $config := dict "spring" (include "varve.config.spring" . | fromYaml) "varve" $varve -}}
{{- if .Values.tls.enabled -}}
{{- $_ := set $config "server" (dict "ssl" (dict "bundle" "server")) -}}
{{- if .Values.tls.clients.caLocation }}{{ $_ := set $config.server.ssl "client-auth" "want" }}{{ end -}}
{{- $_ := set $config "management" (dict "server" (dict "ssl" (dict "enabled" false))) -}}
{{- end -}}
{{- with .Values.tracing.endpoint -}}
{{- $export := dict "export" (dict "otlp" (dict "endpoint" .)) -}}
{{- $_ := mergeOverwrite $config (dict "management" (dict "opentelemetry" (dict "tracing" $export))) -}}
{{- end -}}
{{- with toString .Values.tracing.sampling -}}
{{- $_ := mergeOverwrite $config (dict "management" (dict "tracing" (dict "sampling" (dict "probability" .)))) -}}
{{- end -}}
{{- mergeOverwrite $config (deepCopy .Values.config) | toYaml -}}
{{- end -}}
