{{- /*
Generated Secrets are hooks, and are rendered only while they do not exist. So they are no part of a revision: an
upgrade and an uninstall leave them alone, and a rollback does not bring back a token that was rotated.
*/ -}}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" -}}
{{- $name := include "varve.fullname" . -}}
{{- range $secret := include "varve.generatedTokens" . | fromYaml }}
{{- if not (lookup "v1" "Secret" $.Release.Namespace $secret) }}
{{- $token := printf "varve_%s" (randAlphaNum 43) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "varve.metadata" (dict "root" $ "component" "credentials" "name" $secret "annotations" $hook) | nindent 2 }}
type: Opaque
data:
  token: {{ b64enc $token }}
  sha256: {{ sha256sum $token | b64enc }}
{{- end }}
{{- end }}
{{- $generated := not (or .Values.tls.existingSecret .Values.tls.certManager.enabled) }}
{{- if and $generated (not (lookup "v1" "Secret" .Release.Namespace (include "varve.tlsSecret" .))) }}
{{- $days := 3650 }}
{{- $authority := dict }}
{{- with (lookup "v1" "Secret" .Release.Namespace (printf "%s-authority" $name)).data }}
{{- $authority = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
{{- $authority = genCAWithKey (printf "%s-authority" $name) $days (genPrivateKey "ecdsa") }}
---
# No pod mounts this key. It signs the next certificate.
apiVersion: v1
kind: Secret
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "credentials" "name" (printf "%s-authority" $name) "annotations" $hook) | nindent 2 }}
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $authority.Cert }}
  tls.key: {{ b64enc $authority.Key }}
{{- end }}
{{- $names := include "varve.dnsNames" . | fromYamlArray }}
{{- $certificate := genSignedCertWithKey (printf "%s-nodes" $name) nil $names $days $authority (genPrivateKey "ecdsa") }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "varve.metadata" (dict "root" . "component" "credentials" "name" (include "varve.tlsSecret" .) "annotations" $hook) | nindent 2 }}
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  ca.crt: {{ b64enc $authority.Cert }}
{{- end }}
