{{- if .Values.monitoring.enabled }}
{{- $name := include "funes.name" . }}
{{- $secret := .Values.monitoring.secret | default (print $name "-user-prometheus") | quote }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "funes.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "funes.nodeLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      scheme: https
      tlsConfig:
        # The certificate does not have the pod's IP address.
        serverName: {{ $name }}.{{ .Release.Namespace }}.svc
        ca:
          secret: {name: {{ include "funes.tlsSecret" (list . "node") | quote }}, key: ca.crt}
      basicAuth:
        username: {name: {{ $secret }}, key: username}
        password: {name: {{ $secret }}, key: password}
      # The dashboard and the alerts expect these.
      relabelings:
        - {targetLabel: job, replacement: "funes/{{ .Release.Namespace }}/{{ .Release.Name }}"}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- with .Values.monitoring.rules }}
{{- $rules := fromYaml . }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "funes.metadata" (list $ "") | nindent 2 }}
    {{- with $.Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups: {{ required "monitoring.rules must be the text of a rules file; use --set-file" $rules.groups | toJson }}
{{- end }}
{{- end }}
