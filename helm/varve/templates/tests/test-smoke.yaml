{{- $token := include "varve.testToken" . | fromYaml }}
{{- if .Values.tests.enabled -}}
apiVersion: v1
kind: Pod
metadata:
  {{- /* It stays once it is done, so that "helm test --logs" finds it; the next run replaces it. */}}
  {{- $annotations := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- include "varve.metadata" (dict "root" . "component" "test" "name" (printf "%s-test-smoke" (include "varve.fullname" .)) "annotations" $annotations) | nindent 2 }}
spec:
  {{- include "varve.podBasics" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: smoke-test
      image: {{ include "varve.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- if or $token (eq .Values.security.mode "none") }}
      command:
        - /opt/varve/bin/smoke-test
      args:
        - {{ include "varve.url" . }}
      {{- with include "varve.clientEnv" (dict "root" . "token" $token) | trim }}
      env:
        {{- . | nindent 8 }}
      {{- end }}
      {{- else }}
      # Without a test, "helm test" would report success.
      command:
        - bash
        - -c
      args:
        - echo "The test needs a token. Name its Secret in security.testTokenSecret.name."; exit 1
      {{- end }}
      {{- with .Values.containerSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tests.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        {{- include "varve.clientMounts" . | nindent 8 }}
  volumes:
    {{- include "varve.clientVolumes" . | nindent 4 }}
{{- end }}
