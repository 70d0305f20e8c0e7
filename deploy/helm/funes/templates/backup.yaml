{{- if .Values.backup.schedule }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "funes.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        {{- $command := list "bash" "/etc/funes/config/backup" (toString .Values.backup.keep) }}
        {{- include "funes.toolPod" (dict "root" . "component" "backup" "config" "-config" "command" $command) | nindent 8 }}
{{- end }}
