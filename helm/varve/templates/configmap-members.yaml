{{- $isSingle := eq (int .Values.replicaCount) 1 -}}
{{- if and .Values.persistence.newStore (not $isSingle) -}}
{{- fail "persistence.newStore is only for the first start of a single pod. Remove it, because it would allow an empty store after a later return to one pod." -}}
{{- end -}}
{{- /* An API server returns even an empty list as an object. Under "helm template", a claim that is not found may exist. */ -}}
{{- $seesClaims := lookup "apps/v1" "StatefulSet" .Release.Namespace "" -}}
{{- $hasClaims := and .Values.persistence.enabled (not .Values.persistence.existingClaim) -}}
{{- $mayCreateStore := and $isSingle (or $seesClaims (not $hasClaims)) -}}
{{- range $i := untilStep 1 (int (include "varve.maxReplicas" .)) 1 -}}
{{- with (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" (include "varve.fullname" $) $i)).metadata -}}
{{- if not .deletionTimestamp }}{{ $mayCreateStore = false }}{{ end -}}
{{- end -}}
{{- end -}}
# The nodes reread this list, so a change of replicaCount replaces no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "server" "name" (printf "%s-members" (include "varve.fullname" .))) | nindent 2 }}
data:
  members: {{ include "varve.members" . }}
  {{- if or $mayCreateStore .Values.persistence.newStore }}
  # Lets pod 0 start with an empty volume, because no volume of another pod has the data.
  members.new-store: ""
  {{- end }}
  # For the check before a rollback.
  template-checksum: {{ include "varve.podChecksum" . | quote }}
