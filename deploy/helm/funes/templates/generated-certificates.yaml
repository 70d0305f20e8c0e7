{{- if eq .Values.tls.source "generated" }}
{{- $name := include "funes.name" . }}
{{- $ca := "" }}
{{- with lookup "v1" "Secret" .Release.Namespace (print $name "-ca") }}
  {{- $ca = buildCustomCert (get .data "tls.crt") (get .data "tls.key") }}
{{- else }}
  {{- if lookup "v1" "Secret" .Release.Namespace (print $name "-node-tls") }}
    {{- fail (printf "the secret %s-ca is missing; restore it, or uninstall and install again for a new authority" $name) }}
  {{- end }}
  {{- $ca = genCAWithKey (print "Funes CA " (randAlphaNum 8)) 3650 (genPrivateKey "ecdsa") }}
{{- end }}
# A tool that renders the chart without reading the cluster fails here, instead of replacing the authority.
apiVersion: v1
kind: Secret
metadata:
  {{- include "funes.metadata" (list . "-ca") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-wave: "-1"
type: kubernetes.io/tls
immutable: true
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
---
# For applications to mount.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "funes.metadata" (list . "-ca") | nindent 2 }}
data:
  ca.crt: {{ quote $ca.Cert }}
{{- range $holder := list "node" "admin" }}
{{- $isNode := eq $holder "node" }}
{{- $hosts := $isNode | ternary (include "funes.certificateHosts" $ | fromJsonArray) list }}
{{- $inputs := list $ca.Cert $hosts $.Values.tls.days $.Values.tls.renewal | toJson | sha256sum }}
{{- $old := lookup "v1" "Secret" $.Release.Namespace (printf "%s-%s-tls" $name $holder) }}
{{- $renewAt := dig "metadata" "annotations" "funes/renew-at" "0" $old | int64 }}
{{- $data := $old.data }}
{{- if or (ne $inputs (dig "metadata" "annotations" "funes/inputs" "" $old)) (lt $renewAt (unixEpoch now | int64)) }}
  {{- $new := genSignedCertWithKey $holder ($isNode | ternary (list "127.0.0.1") list) $hosts (int $.Values.tls.days) $ca (genPrivateKey "ecdsa") }}
  {{- $data = dict "tls.crt" (b64enc $new.Cert) "tls.key" (b64enc $new.Key) "ca.crt" (b64enc $ca.Cert) }}
  {{- $renewAt = add (unixEpoch now) (mul $.Values.tls.days 12 3600) }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "funes.metadata" (list $ (printf "-%s-tls" $holder)) | nindent 2 }}
  annotations:
    funes/inputs: {{ quote $inputs }}
    funes/renew-at: {{ quote $renewAt }}
type: kubernetes.io/tls
data: {{ toJson $data }}
{{- end }}
{{- end }}
