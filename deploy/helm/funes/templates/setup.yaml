{{- /* A job cannot be changed, so each revision has its own. */}}
{{- $suffix := list .Release.Revision .Chart.Version .Values | toJson | sha256sum | trunc 8 | print "-setup-" }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "funes.metadata" (list . $suffix) | nindent 2 }}
{{ include "funes.jobFiles" . }}
---
# This is no hook, because a hook may wait for a new pod, which is ready only after this job has added it.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "funes.metadata" (list . $suffix) | nindent 2 }}
    app.kubernetes.io/component: setup
spec:
  backoffLimit: 6
  template:
    {{- $users := include "funes.users" . | fromJson }}
    {{- include "funes.toolPod" (dict "root" . "component" "setup" "config" $suffix "command" (list "bash" "/etc/funes/config/setup") "users" $users) | nindent 4 }}
