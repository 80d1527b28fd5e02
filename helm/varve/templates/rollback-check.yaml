{{- /* A rollback renders nothing, so _guard.tpl cannot refuse it. Helm runs this hook of the revision that it returns to. */ -}}
{{- if not (include "varve.isCluster" .) -}}
{{- $name := include "varve.fullname" . -}}
apiVersion: v1
kind: Pod
metadata:
  {{- $annotations := dict "helm.sh/hook" "pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" "helm.sh/hook-output-log-policy" "hook-failed" }}
  {{- include "varve.metadata" (dict "root" . "component" "rollback-check" "name" (printf "%s-rollback-check" $name) "annotations" $annotations) | nindent 2 }}
spec:
  {{- include "varve.podBasics" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: check
      image: {{ include "varve.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - bash
        - -c
      args:
        - |
          if [[ "${MEMBERS:-}" == *,* && "${CHECKSUM:-}" != {{ include "varve.podChecksum" . }} ]]; then
            echo "This rollback would replace pod 0 while the other nodes leave the cluster."
            echo "Helm now shows it as pending. End that with: helm -n {{ .Release.Namespace }} rollback {{ .Release.Name }}"
            echo "Then upgrade to replicaCount=1, wait until the other pods are gone, and roll back again."
            exit 1
          fi
      env:
        {{- range $variable, $key := dict "MEMBERS" "members" "CHECKSUM" "template-checksum" }}
        - name: {{ $variable }}
          valueFrom:
            configMapKeyRef:
              name: {{ $name }}-members
              key: {{ $key }}
              optional: true
        {{- end }}
      {{- with .Values.containerSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tests.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
