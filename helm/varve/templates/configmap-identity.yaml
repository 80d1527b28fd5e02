# What decides which store the release serves. The API server refuses a change, also where the chart cannot look at
# the release. Argo CD applies this object first, and stops if that fails.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $annotations := dict "argocd.argoproj.io/sync-wave" "-1" }}
  {{- include "varve.metadata" (dict "root" . "component" "server" "name" (include "varve.identityName" .) "annotations" $annotations) | nindent 2 }}
immutable: true
data:
  {{- include "varve.identity" . | nindent 2 }}
