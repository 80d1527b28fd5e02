{{- with .Values.checkpoints.cronJob }}
{{- if .enabled -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "varve.metadata" (dict "root" $ "component" "checkpoint" "name" (printf "%s-checkpoint" (include "varve.fullname" $))) | nindent 2 }}
spec:
  schedule: {{ .schedule | quote }}
  {{- with .timeZone }}
  timeZone: {{ . }}
  {{- end }}
  concurrencyPolicy: Forbid
  # A cluster that was away for long makes one up for all that were missed.
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: {{ .successfulJobsHistoryLimit }}
  failedJobsHistoryLimit: {{ .failedJobsHistoryLimit }}
  jobTemplate:
    metadata:
      labels:
        {{- include "varve.podLabels" (dict "root" $ "component" "checkpoint") | nindent 8 }}
    spec:
      backoffLimit: {{ .backoffLimit }}
      activeDeadlineSeconds: {{ .activeDeadlineSeconds }}
      template:
        metadata:
          labels:
            {{- include "varve.podLabels" (dict "root" $ "component" "checkpoint") | nindent 12 }}
        spec:
          {{- include "varve.podBasics" $ | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: checkpoint
              image: {{ include "varve.image" $ }}
              imagePullPolicy: {{ $.Values.image.pullPolicy }}
              command:
                - bash
                - -euo
                - pipefail
                - -c
              args:
                - |
                  # The token goes to curl by standard input: arguments can be seen by others.
                  # shellcheck disable=SC2086 # the options are words
                  call() {
                    { [ -z "${VARVE_TOKEN:-}" ] || printf 'header = "Authorization: Bearer %s"\n' "$VARVE_TOKEN"; } |
                      curl --config - --silent --show-error --fail-with-body ${VARVE_CURL_OPTIONS:-} \
                        --request "$1" "$VARVE_URL/v1/admin/checkpoints$2"
                  }
                  call POST ""
                  echo
                  [ "$KEEP" -gt 0 ] || exit 0
                  # Their names begin with the time they were made at, so the oldest come first.
                  listed="$(call GET "")"
                  { grep -o '"id":"[^"]*"[^}]*"origin":"MANUAL"' <<<"$listed" || true; } |
                    sed 's/"id":"\([^"]*\)".*/\1/' | sort | head -n "-$KEEP" |
                    while read -r id; do
                      echo "Deleting $id"
                      call DELETE "/$id"
                    done
              env:
                - name: VARVE_URL
                  value: {{ include "varve.url" $ }}
                - name: KEEP
                  value: {{ .keep | quote }}
                {{- with include "varve.clientEnv" (dict "root" $ "token" (include "varve.checkpointToken" $ | fromYaml)) | trim }}
                {{- . | nindent 16 }}
                {{- end }}
              {{- with $.Values.containerSecurityContext }}
              securityContext:
                {{- toYaml . | nindent 16 }}
              {{- end }}
              {{- with .resources }}
              resources:
                {{- toYaml . | nindent 16 }}
              {{- end }}
              volumeMounts:
                {{- include "varve.clientMounts" $ | nindent 16 }}
          volumes:
            {{- include "varve.clientVolumes" $ | nindent 12 }}
{{- end }}
{{- end }}
