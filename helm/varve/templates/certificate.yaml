{{- if .Values.tls.certManager.enabled -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "server") | nindent 2 }}
spec:
  {{- with .Values.tls.clients.nodeSubject }}
  literalSubject: {{ toJson . }}
  {{- end }}
  secretName: {{ include "varve.tlsSecret" . }}
  duration: {{ .Values.tls.certManager.duration }}
  renewBefore: {{ .Values.tls.certManager.renewBefore }}
  privateKey:
    algorithm: ECDSA
    size: 256
    # Spring reads PKCS #8.
    encoding: PKCS8
    rotationPolicy: Always
  usages:
    - digital signature
    - server auth
    # A node is a client of the others.
    - client auth
  dnsNames:
    {{- include "varve.dnsNames" . | nindent 4 }}
    {{- with .Values.tls.certManager.dnsNames }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  issuerRef:
    {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
{{- end }}
