{{/* What no schema can say: values that do not go together. Each message names the ways out. */}}
{{- define "varve.validate" -}}
{{- include "varve.validate.backup" . -}}
{{- include "varve.validate.security" . -}}
{{- include "varve.validate.tls" . -}}
{{- include "varve.validate.shutdown" . -}}
{{- if include "varve.isCluster" . -}}
{{- include "varve.validate.cluster" . -}}
{{- end -}}
{{- if .Values.etcd.enabled -}}
{{- include "varve.validate.etcd" . -}}
{{- end -}}
{{- if and .Values.metrics.serviceMonitor.enabled (not .Values.metrics.enabled) -}}
{{- fail "metrics.serviceMonitor needs the Service of metrics: set metrics.enabled=true." -}}
{{- end -}}
{{- if eq .Values.persistence.retentionPolicy.whenScaled "Delete" -}}
{{- fail "With persistence.retentionPolicy.whenScaled=Delete, kubectl scale would delete the store. Set it to Retain, and delete the claims of removed pods yourself." -}}
{{- end -}}
{{- if and .Values.ingress.enabled (not .Values.ingress.hosts) -}}
{{- fail "ingress.enabled needs at least one entry in ingress.hosts." -}}
{{- end -}}
{{- end -}}

{{- define "varve.validate.backup" -}}
{{- if not (and .Values.backup .Values.restore) -}}
{{- fail "The values backup and restore are not set. After --reuse-values the defaults of this chart are missing: use --reset-then-reuse-values." -}}
{{- end -}}
{{- if .Values.checkpoints.cronJob -}}
{{- fail "checkpoints.cronJob was removed. Delete it from your values. Set backup.url for a continuous backup, or checkpoints.interval for checkpoints on the volume." -}}
{{- end -}}
{{- range $name, $url := dict "backup.url" .Values.backup.url "backup.endpoint" .Values.backup.endpoint "restore.from" .Values.restore.from -}}
{{- if regexMatch "^(s3|https?)://.*[@?]" $url -}}
{{- fail (printf "%s must have no credentials and no query, because it becomes an annotation of the pod. Put the credentials into the Secret of backup.existingSecret." $name) -}}
{{- end -}}
{{- end -}}
{{- if and (toString .Values.restore.to) (not .Values.restore.from) -}}
{{- fail "restore.to needs restore.from, the backup to start from." -}}
{{- end -}}
{{- if and .Values.restore.from (dig "varve" "restore" (get .Values.config "varve.restore") .Values.config) -}}
{{- fail "restore.from fills a new release, and config.varve.restore replaces an existing store: remove one of them." -}}
{{- end -}}
{{- end -}}

{{- define "varve.validate.security" -}}
{{- $mode := .Values.security.mode -}}
{{- if eq $mode "token" -}}
{{- include "varve.validate.tokens" .Values.security -}}
{{- else if eq $mode "jwt" -}}
{{- include "varve.validate.jwt" .Values.security -}}
{{- else if not .Values.security.allowAnonymous -}}
{{- fail "\n\nWith security.mode=none every client that reaches the Service can read and write everything. The service refuses to\nstart unless this is intended. Either\n\n  1. use tokens: --set security.mode=token,\n  2. or confirm it: --set security.allowAnonymous=true.\n" -}}
{{- end -}}
{{- if and (ne $mode "none") .Values.metrics.serviceMonitor.enabled (not (include "varve.metricsToken" .)) -}}
{{- fail (printf "With security.mode=%s a scrape needs a token too: set metrics.serviceMonitor.tokenSecret.name to a Secret with one of the role metrics." $mode) -}}
{{- end -}}
{{- end -}}

{{/* The service refuses a token without a role. What a Secret has cannot be seen here. */}}
{{- define "varve.validate.tokens" -}}
{{- range $name, $token := .tokens -}}
{{- if not $token.roles -}}
{{- fail (printf "security.tokens.%s names no role, so the token could do nothing: set its roles to some of reader, writer, operator, admin and metrics." $name) -}}
{{- end -}}
{{- if and $token.writePrefixes (not (has "writer" $token.roles)) -}}
{{- fail (printf "security.tokens.%s has writePrefixes, but is no writer: add the role writer, or remove them." $name) -}}
{{- end -}}
{{- if and $token.prefixes (not (has "writer" $token.roles)) (not (has "reader" $token.roles)) -}}
{{- fail (printf "security.tokens.%s has prefixes, but neither reads nor writes: add the role reader or writer, or remove them." $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Tokens of this mode are not known beforehand; whose signature to trust must be. */}}
{{- define "varve.validate.jwt" -}}
{{- if .tokens -}}
{{- fail "security.tokens belongs to security.mode=token; with security.mode=jwt the OAuth 2 server says who may do what. Remove one of the two." -}}
{{- end -}}
{{- if not (or .jwt.issuerUri .jwt.jwkSetUri .jwt.publicKeyLocation) -}}
{{- fail "security.mode=jwt needs to know whose tokens to trust: set security.jwt.issuerUri or publicKeyLocation." -}}
{{- end -}}
{{- if and .jwt.jwkSetUri .jwt.publicKeyLocation -}}
{{- fail "security.jwt.jwkSetUri and security.jwt.publicKeyLocation both say where the keys are: remove one of them." -}}
{{- end -}}
{{- if and .jwt.jwkSetUri (not .jwt.issuerUri) -}}
{{- fail "security.jwt.jwkSetUri needs security.jwt.issuerUri, because several issuers may share a key set." -}}
{{- end -}}
{{- if not .jwt.audiences -}}
{{- fail "security.mode=jwt needs security.jwt.audiences, the names that the issuer has for this service: without them a token made for another service would open this one." -}}
{{- end -}}
{{- end -}}

{{- define "varve.validate.tls" -}}
{{- range $name, $token := .Values.security.tokens -}}
{{- if and $token.certificateSubject (not (and $.Values.tls.enabled $.Values.tls.clients.caLocation)) -}}
{{- fail (printf "security.tokens.%s has a certificateSubject: set tls.enabled=true and tls.clients.caLocation." $name) -}}
{{- end -}}
{{- if and $token.certificateSubject (include "varve.isCluster" $) (not $.Values.tls.clients.nodeSubject) -}}
{{- fail (printf "security.tokens.%s has a certificateSubject, so a cluster needs tls.clients.nodeSubject." $name) -}}
{{- end -}}
{{- end -}}
{{- if and .Values.tls.certManager.enabled (not .Values.tls.certManager.issuerRef.name) -}}
{{- fail "tls.certManager.enabled needs tls.certManager.issuerRef.name." -}}
{{- end -}}
{{- if not (or .Values.tls.existingSecret .Values.tls.certManager.enabled .Values.tls.ca.existingSecret (eq .Values.tls.ca.key "ca.crt")) -}}
{{- fail "The generated certificate has its authority under the key ca.crt: leave tls.ca.key at that, or set tls.ca.existingSecret." -}}
{{- end -}}
{{- end -}}

{{- define "varve.validate.cluster" -}}
{{- if and .Values.diagnosticMode (ne .Values.updateStrategy "OnDelete") -}}
{{- fail "With replicaCount above 1, diagnosticMode needs --set updateStrategy=OnDelete. Then only the pod that you delete sleeps, and the others keep the majority." -}}
{{- end -}}
{{- if dig "varve" "restore" (get .Values.config "varve.restore") .Values.config -}}
{{- fail "With replicaCount above 1 no checkpoint can be restored: remove config.varve.restore first, in an upgrade of its own. A new cluster starts from a backup with restore.from." -}}
{{- end -}}
{{- if or (not .Values.persistence.enabled) .Values.persistence.existingClaim -}}
{{- fail "With replicaCount above 1 each pod needs a claim of its own, which outlives it: set persistence.enabled=true and leave persistence.existingClaim empty." -}}
{{- end -}}
{{- if or (ne .Values.durability.profile "wal-on") (ne .Values.durability.sync "commit") -}}
{{- fail "With replicaCount above 1 every commit is synced: set durability.profile=wal-on and durability.sync=commit." -}}
{{- end -}}
{{- if .Values.checkpoints.volume.enabled -}}
{{- fail "With replicaCount above 1 each pod makes checkpoints of its own, in the volume of its data: set checkpoints.volume.enabled=false. For copies elsewhere, set backup.url." -}}
{{- end -}}
{{- end -}}

{{- define "varve.validate.etcd" -}}
{{- if or (ne .Values.durability.profile "wal-on") (ne .Values.durability.sync "commit") -}}
{{- fail "etcd.enabled needs every commit to be synced: set durability.profile=wal-on and durability.sync=commit." -}}
{{- end -}}
{{- if eq (int .Values.etcd.port) (int .Values.service.port) -}}
{{- fail (printf "etcd.port and service.port are both %d: change one of them." (int .Values.etcd.port)) -}}
{{- end -}}
{{- end -}}

{{- define "varve.validate.shutdown" -}}
{{- $_ := required "shutdown.stopTimeoutSeconds is not set. After --reuse-values the defaults of this chart are missing: use --reset-then-reuse-values." .Values.shutdown.stopTimeoutSeconds -}}
{{- $least := add (mul 3 (int .Values.shutdown.phaseTimeoutSeconds)) (int .Values.shutdown.preStopSleepSeconds) -}}
{{- if le (int .Values.terminationGracePeriodSeconds) (int $least) -}}
{{- fail (printf "terminationGracePeriodSeconds is %d, but a stop may take %d seconds: preStopSleepSeconds and three times phaseTimeoutSeconds. Raise it above that, or the last flush is killed." (int .Values.terminationGracePeriodSeconds) (int $least)) -}}
{{- end -}}
{{- end -}}
