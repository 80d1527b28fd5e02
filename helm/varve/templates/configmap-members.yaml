# The nodes reread this list, so a change of replicaCount replaces no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "server" "name" (printf "%s-members" (include "varve.fullname" .))) | nindent 2 }}
data:
  members: {{ include "varve.members" . }}
  # For the check before a rollback.
  template-checksum: {{ include "varve.podChecksum" . | quote }}
