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
          refuse() {
            echo "$1"
            echo "Helm now shows the rollback as pending. Clear that state with: helm -n {{ .Release.Namespace }} rollback {{ .Release.Name }}"
            echo "$2"
            exit 1
          }
          [[ "${MEMBERS:-}" == *,* ]] || exit 0
          [[ "${CHECKSUM:-}" == {{ include "varve.podChecksum" . }} ]] ||
            refuse "This rollback would replace pod 0 while the other nodes leave the cluster." \
              "Then upgrade to replicaCount=1, wait until the other pods are gone, and roll back again."
          # Sends no token, and so needs no authority.
          curl --silent --fail --insecure --output /dev/null --max-time 5 \
            {{ ternary "https" "http" .Values.tls.enabled }}://{{ $name }}-0.{{ $name }}-headless:8080/readyz ||
            refuse "This rollback would leave only pod 0, which is not ready and may lack the last writes." \
              "Then repair pod 0, and roll back again."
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
