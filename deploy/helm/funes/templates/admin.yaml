{{- if .Values.admin.enabled }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "funes.metadata" (list . "-admin") | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "funes.labels" . | nindent 6 }}
      app.kubernetes.io/component: admin
  template:
    {{- include "funes.toolPod" (dict "root" . "component" "admin" "config" "-config" "command" (list "sleep" "infinity")) | nindent 4 }}
{{- end }}
