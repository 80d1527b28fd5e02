{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "server") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "varve.selectorLabels" (dict "root" . "component" "server") | nindent 6 }}
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        # The pods of helm test and of the CronJob.
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ include "varve.name" . }}
              app.kubernetes.io/instance: {{ .Release.Name }}
        {{- with .Values.networkPolicy.clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - port: http
          protocol: TCP
    # Also for a single store: after a change to replicaCount=1 the other nodes need a minute to leave.
    - from:
        - podSelector:
            matchLabels:
              {{- include "varve.selectorLabels" (dict "root" . "component" "server") | nindent 14 }}
      ports:
        - port: peers
          protocol: TCP
    {{- with .Values.networkPolicy.monitoring }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: metrics
          protocol: TCP
    {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
      {{- with .Values.networkPolicy.dns }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    # The Raft log, and requests that are forwarded to the leader.
    - ports:
        - port: 9600
          protocol: TCP
        - port: 8080
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              {{- include "varve.selectorLabels" (dict "root" . "component" "server") | nindent 14 }}
    {{- with .Values.tracing.endpoint }}
    {{- $url := urlParse . }}
    {{- $port := regexFind "[0-9]+$" (regexFind ":[0-9]+$" $url.host) | default (ternary "443" "80" (eq $url.scheme "https")) }}
    - ports:
        - port: {{ $port }}
          protocol: TCP
      {{- with $.Values.networkPolicy.tracing }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- range include "varve.mirrors" . | fromYaml }}
    {{- $url := urlParse .url }}
    {{- $port := regexFind "[0-9]+$" (regexFind ":[0-9]+$" $url.host) | default (ternary "443" "80" (eq $url.scheme "https")) }}
    - ports:
        - port: {{ $port }}
          protocol: TCP
      {{- with $.Values.networkPolicy.sources }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- if eq .Values.security.mode "jwt" }}
    {{- range merge (dict "" .Values.security.jwt) .Values.security.issuers }}
    {{- with .jwkSetUri | default (ternary "" .issuerUri (not (empty .publicKeyLocation))) }}
    {{- $url := urlParse . }}
    {{- $port := regexFind "[0-9]+$" (regexFind ":[0-9]+$" $url.host) | default (ternary "443" "80" (eq $url.scheme "https")) }}
    - ports:
        - port: {{ $port }}
          protocol: TCP
      {{- with $.Values.networkPolicy.issuer }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
