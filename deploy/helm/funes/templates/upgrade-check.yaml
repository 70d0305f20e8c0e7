apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "funes.metadata" (list . "-check") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{ include "funes.jobFiles" . }}
{{- $mode := .Values.upgradeCheck | default "full" }}
{{- range $action := eq $mode "none" | ternary (list "rollback") (list "upgrade" "rollback") }}
{{- /* Argo CD reverts with an upgrade, which then needs the check of a rollback. */}}
{{- $check := eq $mode "full" | ternary $action "rollback" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "funes.metadata" (list $ (print "-check-" $action)) | nindent 2 }}
  annotations:
    helm.sh/hook: pre-{{ $action }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    {{- include "funes.toolPod" (dict "root" $ "component" "check" "config" "-check" "command" (list "bash" "/etc/funes/config/check" $check)) | nindent 4 }}
{{- end }}
