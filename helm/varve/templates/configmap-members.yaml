{{- $mayCreateStore := eq (int .Values.replicaCount) 1 -}}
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
  {{- if $mayCreateStore }}
  # Lets pod 0 start with an empty volume, because no volume of another pod can have the data.
  members.new-store: ""
  {{- end }}
  # For the check before a rollback.
  template-checksum: {{ include "varve.podChecksum" . | quote }}
