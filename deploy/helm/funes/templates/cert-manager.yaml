{{- if eq .Values.tls.source "cert-manager" }}
{{- $name := include "funes.name" . }}
{{- if not .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "funes.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "funes.metadata" (list . "-ca") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  isCA: true
  commonName: Funes CA {{ $name }}
  secretName: {{ $name }}-ca-certificate
  secretTemplate:
    labels:
      {{- include "funes.labels" $ | nindent 6 }}
  duration: 87600h
  # With the same key, certificates from before and after its renewal trust each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "funes.metadata" (list . "") | nindent 2 }}
spec:
  ca: {secretName: {{ $name }}-ca-certificate}
{{- end }}
{{- range $holder := list "node" "admin" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "funes.metadata" (list $ (print "-" $holder)) | nindent 2 }}
spec:
  commonName: {{ $holder }}
  secretName: {{ include "funes.tlsSecret" (list $ $holder) }}
  secretTemplate:
    labels:
      {{- include "funes.labels" $ | nindent 6 }}
  # Before the nodes start to warn, 30 days ahead.
  duration: 2160h
  renewBefore: 1080h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {{ $.Values.tls.issuerRef | default (dict "name" $name) | toJson }}
  {{- if eq $holder "node" }}
  usages: [digital signature, server auth, client auth]
  dnsNames: {{ include "funes.certificateHosts" $ }}
  {{- else }}
  usages: [digital signature, client auth]
  {{- end }}
{{- end }}
{{- end }}
